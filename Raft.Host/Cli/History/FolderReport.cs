using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Host.Api;

namespace Raft.Host.Cli;

/// <summary><c>raft verify FOLDER</c>: lists what each history can restore, and checks all its files.</summary>
internal sealed class FolderReport(ParseResult line, HistoryFolder folder, bool asJson)
{
    /// <summary>More rotations in a row mean that checking one shard takes longer than its backups stay.</summary>
    private const int MostRotations = 10;

    // After the restore of one shard, two histories of a set share all the others.
    private readonly Dictionary<long, (List<string> Proved, string? Problem)> _checked = [];

    private TextWriter Output => asJson ? TextWriter.Null : line.InvocationConfiguration.Output;

    public int Run(string? group)
    {
        var all = CheckAll(group);
        var histories = all.ConvertAll(Describe);
        var damaged = folder.Listing.Damaged.ToList();
        var isValid = damaged.Count == 0 && histories.TrueForAll(one => one["problems"]!.AsArray().Count == 0);
        if (asJson)
            line.InvocationConfiguration.Output.WriteLine(new JsonObject
            {
                ["valid"] = isValid,
                ["histories"] = new JsonArray([.. histories]),
                ["damaged"] = ArrayOf(damaged),
            }.ToJsonString());
        var hasGap = all.Exists(one => one.Shards.Count == 0 || one.Shards.Exists(shard => shard.Spans.Count > 1));
        Output.WriteLine(!isValid ? "the folder is NOT valid: see above"
            : hasGap ? "all files are valid, but some times cannot be restored: see above"
            : "all files are valid");
        return isValid ? ExitCode.Done : ExitCode.Usage;
    }

    private static JsonArray ArrayOf(IEnumerable<string> texts) => new([.. texts.Select(one => JsonValue.Create(one))]);

    private static string PositionsOf(ShardHistory shard) => string.Join(" and ", shard.Spans.Select(span =>
        $"{shard.PositionAt(span.Backups[0].Index)} to {shard.PositionAt(span.Last)}"));

    /// <summary>
    /// The check begins with the oldest backup, which the schedule may delete meanwhile. It then goes on with the files
    /// that remain. The result has those that exist at the end.
    /// </summary>
    private List<GroupHistory> CheckAll(string? group)
    {
        for (var rotations = 0; ; rotations++)
        {
            var all = folder.HistoriesOf(group);
            try
            {
                foreach (var (id, shard) in all.SelectMany(history => history.Ids.Zip(history.Shards)))
                {
                    if (!_checked.ContainsKey(id))
                        (_checked[id], rotations) = (Check(shard), 0);
                }

                if (rotations == MostRotations || !folder.FollowRotation())
                    return all;
            }
            catch (IOException) when (rotations < MostRotations && folder.FollowRotation())
            {
                // The next round has the new list.
            }
        }
    }

    private JsonObject Describe(GroupHistory history)
    {
        Output.WriteLine($"{history.Name}, history {history.Id}, can restore {history.TimesInWords}");
        List<string> problems = history.LacksBackup
            ? [$"the latest log files of {history.Name} have no full backup to begin at, so they restore nothing"]
            : [];
        foreach (var (id, shard) in history.Ids.Zip(history.Shards))
        {
            var result = _checked[id];
            var backups = shard.Spans.SelectMany(span => span.Backups).Select(one => one.File).ToList();
            Output.WriteLine(
                $"  {shard.Name}: positions {PositionsOf(shard)}; {backups.Count} full backups, of which "
                + $"{backups.Count(result.Proved.Contains)} follow from the one before and its log");
            foreach (var (before, after) in shard.Spans.Zip(shard.Spans.Skip(1)))
                Output.WriteLine(
                    $"  {shard.Name}: a gap from position {shard.PositionAt(before.Last + 1)} up to "
                    + after.Backups[0].File);
            if (result.Problem is { } problem)
                problems.Add(problem);
        }

        problems.ForEach(problem => Output.WriteLine($"  PROBLEM: {problem}"));
        return new()
        {
            ["group"] = history.Name,
            ["history"] = history.Id,
            ["times"] = new JsonArray(
            [
                .. history.Times.Select(range => new JsonObject
                {
                    ["from"] = DateTimeOffset.FromUnixTimeMilliseconds(range.FromMs).UtcDateTime,
                    ["to"] = DateTimeOffset.FromUnixTimeMilliseconds(range.ToMs).UtcDateTime,
                }),
            ]),
            ["problems"] = ArrayOf(problems),
        };
    }

    private (List<string> Proved, string? Problem) Check(ShardHistory shard)
    {
        try
        {
            return (HistoryCheck.Run(shard, folder.Files), null);
        }
        catch (InvalidDataException wrong)
        {
            return ([], wrong.Message);
        }
    }
}
