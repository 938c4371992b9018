using System.CommandLine;
using Raft.Actors.Machines;
using Raft.Actors.Storage;
using Raft.Host.Api;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary><c>raft undo FOLDER --from TIME --to TIME --output FILE</c>.</summary>
internal sealed class UndoVerb : Verb
{
    private const int MostShownNames = 20;

    private readonly Argument<string> _folder = new("FOLDER") { Description = "The backups and their log files" };
    private readonly PointOption _from = new("--from", "The time of the first command, with its zone, or its position");
    private readonly PointOption _to = new("--to", "The same for the last command, or latest");
    private readonly Option<string?> _history = PointOption.History();

    private readonly Option<string[]> _commands = new("--command")
    {
        Description = "Only the commands with this stored name, as _changes shows it. You can repeat the option. "
            + "Corrections are taken back only with --command correction",
        HelpName = "NAME",
    };

    private readonly Option<string> _output = new("--output")
    {
        Description = "The file of corrections to write; it must not exist",
        HelpName = "FILE",
        Required = true,
    };

    private readonly Option<string?> _group = new("--group")
    {
        Description = "A group, a set or one shard, if the folder has several",
        HelpName = "NAME",
    };

    public UndoVerb()
        : base(
            "undo",
            "Write the corrections that take back some commands on tables. It only reads a folder with a log backup, "
                + "and raft correct applies the result. It never overwrites a later write. The exit code is 1 if it "
                + "cannot take back all of them.",
            "raft undo /backups --from 2027-01-31T14:03Z --to 2027-01-31T14:05Z --output fix.jsonl",
            "raft undo /backups --from 2027-01-31T14:03Z --to latest --command reprice --output fix.jsonl")
    {
        _from.Required = _to.Required = true;
        Add(_folder);
        foreach (var option in new Option[] { _from, _to, _commands, _output, _group, _history })
            Add(option);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (from, to, path) = (_from.Of(line)!, _to.Of(line)!, line.GetValue(_output)!);
        if (from == RestorePoint.Latest)
            throw new UsageException("--from must be a time or a position");
        if (path.Length == 0 || Path.Exists(path) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
            throw new UsageException($"--output {path}: must be the name of a new file in an existing folder");
        return HistoryFolder.With(
            line, line.GetValue(_folder)!, folder => Task.FromResult(Write(folder)), ExitCode.Interrupted, cancel);

        int Write(HistoryFolder folder)
        {
            var history = folder.Choose(line.GetValue(_group), line.GetValue(_history));
            if (history.IsSplit)
                throw new InvalidDataException(
                    $"some shards of history {history.Id} were restored, and the others went on. Undo each shard by "
                    + $"itself, as with --group {history.Shards[0].Name}");
            var since = history.IndexesAt(from.Before());
            var (until, ends) = (history.IndexesAt(to, since), history.IndexesAt(RestorePoint.Latest, since));
            var successor = folder.HistoriesOf(history.Name).FindLast(one => one.Shards.Count > 0) is { } last
                && last.Id != history.Id ? last : null;
            using var file = new DurableFile.UnfinishedFile(path, replaces: false);
            var run = new UndoRun(line, folder, line.GetValue(_commands) ?? [], to, file.Stream);
            foreach (var (at, shard) in history.Shards.Index())
                run.Add(shard, since[at], until[at], ends[at], hasSuccessor: successor is not null);
            if (run.Lines > 0)
                file.Publish();
            if (run.Lines > 0 && successor is not null)
                WriteError(line, $"if the group now has history {successor.Id}, it refuses these lines. Then follow "
                    + "\"Undo commands\" in the manual");
            return run.Report(path, history.Name, history.Shards.Zip(ends, (shard, end) => shard.ProvenAt(end)).Min());
        }
    }

    private sealed class UndoRun(
        ParseResult line, HistoryFolder folder, string[] commands, RestorePoint to, Stream file)
    {
        private readonly SortedSet<string> _seen = new(StringComparer.Ordinal);
        private readonly HashSet<string> _unmatched = [.. commands];

        /// <summary>The end of the whole minute or second in <c>--to</c>, which the operator may have meant.</summary>
        private readonly long? _unitEndMs =
            to.UtcMs % 60_000 == 0 ? to.UtcMs + 60_000 : to.UtcMs % 1000 == 0 ? to.UtcMs + 1000 : null;

        private long _undone, _kept, _justAfter, _withIds, _repairs;

        public long Lines { get; private set; }

        private TextWriter Output => line.InvocationConfiguration.Output;

        public void Add(ShardHistory shard, long since, long until, long end, bool hasSuccessor)
        {
            using var plan = new UndoPlan(folder.Files.Scratch) { HasSuccessor = hasSuccessor };
            using var tables = new RolledTables(shard, shard.BackupUpTo(since), folder.Files);
            tables.RollTo(since);
            var (running, place) = (new HashSet<long>(), shard.Shard is null ? "" : $"{shard.Name}: ");
            tables.RollTo(until, command =>
            {
                if (command.StepOf is { } job && running.Add(job.Id) && Matches(command))
                    WriteError(line, $"{place}job {job.Id} of {job.Command} began before --from, so all its steps "
                        + "stay. To take it back, include the command that has started it. If that was before a "
                        + "restore, follow \"Undo commands\" in the manual instead");
                running.UnionWith(command.StartedJobs.Select(one => one.Id));
                running.ExceptWith(command.EndedJobs.Select(one => one.Id));
                plan.Add(command, IsChosen(command));
            });
            tables.RollTo(plan.IsEmpty && _unitEndMs is null ? until : end, command =>
            {
                plan.Add(command, isChosen: false);
                _justAfter += command.UtcMs > 0 && command.UtcMs < _unitEndMs && !command.IsBackground
                    && command.StepOf is null && (command.Rows.Count > 0 || command.StartedJobs.Any())
                    && Matches(command) ? 1 : 0;
            });
            foreach (var job in hasSuccessor ? plan.RunningJobs : [])
                WriteError(line, $"{place}job {job.Id} of {job.Command} had not ended when this history did. Cancel it "
                    + "if it still runs. For any steps that it has taken after the restore, follow \"Undo "
                    + "commands\" in the manual");
            foreach (var step in plan.Steps(tables, shard))
            {
                folder.ThrowIfStopped();
                if (step.Obstacle is { } why)
                    Output.WriteLine($"{place}{step} cannot be taken back: {why}");
                if (!step.Work.IsEmpty)
                    Output.WriteLine($"{place}{step} has {string.Join(", ", step.Work)}. Undo leaves that alone");
                step.Line?.WriteLine(file);
                Lines += step.Line is null ? 0 : 1;
                _undone += step.Obstacle is null ? 1 : 0;
                _kept += step.Obstacle is null ? 0 : 1;
                var isCorrection = Corrector.IsNameOfOne(step.Name);
                _withIds += !isCorrection && step.Line is { Receipt.IsEmpty: false } ? 1 : 0;
                _repairs += isCorrection && step.Line is not null ? 1 : 0;
            }
        }

        public int Report(string path, string group, long endMs)
        {
            var names = _seen.Count == 0 ? "" : $". It has: {string.Join(", ", _seen)}";
            if (_justAfter > 0)
                WriteError(line, $"--to means {RestorePoint.TextOf(to.UtcMs!.Value)}, so {_justAfter} more such "
                    + $"commands before {RestorePoint.TextOf(_unitEndMs!.Value)} stay. Check if they are wrong too");
            if (_undone + _kept == 0)
                throw new InvalidDataException($"no such command has changed anything in that range{names}");
            foreach (var name in _unmatched)
                WriteError(line, $"that range has no command {name}{names}");
            if (_withIds > 0)
                WriteError(line, $"the file also frees the [RaftOnce] ids of {_withIds} commands, so those requests "
                    + "run again if they are repeated");
            if (_repairs > 0 && _kept > 0)
                WriteError(line, $"the file takes back {_repairs} corrections although some commands stay, so it may "
                    + "bring back damage that those have repaired. Delete such lines before you first apply it");
            Output.WriteLine(
                (Lines == 0 && _kept > 0 ? $"{path} is not written, because no command can be taken back as a whole"
                    : Lines == 0 ? $"{path} is not written, because there is no row to change back"
                    : $"{path} takes back {_undone} of {_undone + _kept} commands, in {Lines} lines")
                + (endMs > 0 ? $". The log ends at {RestorePoint.TextOf(endMs)}" : ""));
            if (Lines > 0)
                WriteError(line, $"nothing has changed yet. Apply it soon: {CommandLine.ProgramName} correct {path} "
                    + $"--group {group} --reason TEXT, first with --dry-run");
            if (_kept > 0)
                WriteError(line, "to correct the rows of the commands that stay, follow \"A wrong command or release "
                    + "has damaged rows\" in the runbook");
            return _kept == 0 ? ExitCode.Done : ExitCode.NotFound;
        }

        /// <summary>A correction's name goes on with its user and its reason.</summary>
        private static bool IsNamed(LoggedCommand command, string name) =>
            command.Name == name
            || (command.IsCorrection && command.Name.StartsWith($"{name} ", StringComparison.Ordinal));

        /// <summary>A second undo of the same range must not take back what the first has repaired.</summary>
        private bool Matches(LoggedCommand command) => commands.Length == 0
            ? !command.IsCorrection
            : Array.Exists(commands, name => IsNamed(command, name));

        private bool IsChosen(LoggedCommand command)
        {
            if (_seen.Count < MostShownNames && !command.IsBackground && command.Rows.Count > 0)
                _seen.Add(command.Name);
            _unmatched.RemoveWhere(name => IsNamed(command, name));
            return Matches(command);
        }
    }
}
