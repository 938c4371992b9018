using Raft.Actors.Driver;
using Raft.Actors.Memory;

namespace Raft.Actors.Machines;

/// <summary>
/// The dry run of a leader, one at a time. Its caller asks for the report again and again. That keeps it alive, and
/// begins it anew on the next leader.
/// </summary>
internal sealed class TrialWatch(INodeState node, INodeThread thread, TableEngine tables, MigrationRoom room)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private long _id;
    private TimeSpan _askedAt;
    private TrialReport? _report;

    /// <summary>What the present dry run is doing, or null.</summary>
    public string? Progress => _report?.Progress;

    /// <summary>Begins a dry run, or reports on it.</summary>
    public TrialReport Ask(TrialRequest asked)
    {
        if (asked.Id != _id && Progress is not null)
            return new("waiting for another dry run", [], []);
        _askedAt = node.Now;
        if (asked.Id != _id)
            (_id, _report) = (asked.Id, Begin(asked.Version));
        return _report!;
    }

    private static TrialReport Failed(string why) => new(null, [$"The dry run cannot be completed: {why}"], []);

    private TrialReport Begin(int version)
    {
        if (room.RefusalOfTrial(version) is { } why)
        {
            // The copy of an active version has its room already, and goes on without a dry run.
            return room.BytesOfCopies(version) > 0
                ? Failed(why)
                : new(null, [], [$"No row was tried, because {why}"]);
        }

        Continue(tables.Try(version, node.Settings.Consensus.MaxCommandBytes));
        return new("beginning", [], []);
    }

    private void Continue(RunningTrial trial)
    {
        var report = default(TrialReport);
        thread.Background(() => report = trial.Step(), broken =>
        {
            var obstacle = broken?.Message ?? (report!.Progress is null ? null
                : node.Now - _askedAt > Patience ? "nobody has asked for its report"
                : room.Shortage.HasFlag(Shortage.Disk) ? $"the disk of {node.Settings.Node} is almost full"
                : null);
            _report = obstacle is null ? report : Failed(obstacle);
            if (Progress is not null)
                Continue(trial);
            else
                thread.Background(trial.Dispose, _ => null);
            return null;
        });
    }
}
