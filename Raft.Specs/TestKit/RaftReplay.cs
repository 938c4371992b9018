using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Testing;

/// <summary>Rehearses the next release of a state machine on the real data of a node.</summary>
public static class RaftReplay
{
    /// <summary>
    /// Restores the node's snapshot, replays its log, and compares the replies and the state with the digests that the
    /// node has stored, whatever their <c>raft.replay.generation</c>. If the machine has a successor that is not active
    /// yet, it also rehearses the conversion. No timer fires, and no effect runs.
    /// </summary>
    /// <param name="folder">A copy of a stopped node's data folder. A backup will not do: it has no log.</param>
    /// <param name="group">The name of a group, or of a set for all of its shards in the folder.</param>
    /// <param name="machine">Creates the state machine of the next release.</param>
    /// <returns>How much was compared.</returns>
    /// <exception cref="RaftReplayException">
    /// The past differs, also through an edited default; the machine cannot read or convert it; or the folder has no
    /// digests of the group.
    /// </exception>
    public static async Task<RaftReplayReport> Verify(string folder, string group, Func<IStateMachine> machine)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        ArgumentException.ThrowIfNullOrEmpty(group);
        ArgumentNullException.ThrowIfNull(machine);
        var total = new RaftReplayReport(0, 0, 0);
        foreach (var stored in NodesIn(Path.GetFullPath(folder), group))
        {
            var options = new RaftGroupOptions { Node = stored.Node, DataFolder = folder };
            await RaftOffline.Open(stored.Group!, options, async node =>
            {
                var one = await Verify(node, stored.Group!, machine()).ConfigureAwait(false);
                total = new(total.Groups + 1, total.Commands + one.Commands, total.States + one.States)
                {
                    Warning = total.Warning ?? one.Warning,
                };
            }).ConfigureAwait(false);
        }

        return total;
    }

    private static List<StoredNode> NodesIn(string folder, string group)
    {
        var all = Directory.Exists(folder) ? StoredNodes.In(folder).List() : [];
        var found = all.FindAll(one => one.IsOf(group) || one.IsShardOf(group));
        if (found.Find(one => one.Kind == StoredKind.Unreadable) is { } damaged)
            throw new RaftReplayException($"The records of {damaged.Id} in {folder} cannot be read.");
        found.RemoveAll(one => one.Kind != StoredKind.Data);
        return found.Count > 0 ? found : throw new RaftReplayException(
            $"{folder} has no data of {group}. Its groups are: "
            + $"{string.Join(", ", all.Select(one => one.Group).Take(20).DefaultIfEmpty("none"))}.");
    }

    private static async Task<RaftReplayReport> Verify(OfflineNode node, string group, IStateMachine machine)
    {
        RaftReplayReport? compared = null;
        try
        {
            (machine as IObjectMachine)?.Start(_ => { });
            var report = await node.Replay(machine, (check, log) => compared = Compare(group, check, log, machine))
                .ConfigureAwait(false);
            if (report.Damage is { } damage)
                throw new RaftReplayException($"The data of {group} cannot be read: {damage}.");
            if (machine.Abilities.Succession is { } versions && versions.Active < versions.Known[^1])
                versions.Prepare(versions.Known[^1], isRehearsal: true)();
        }
        catch (Exception broken) when (broken is not (RaftReplayException or OutOfMemoryException))
        {
            throw new RaftReplayException($"This release fails on the data of {group}: {broken.Message}", broken);
        }
        finally
        {
            (machine as IDisposable)?.Dispose();
        }

        return compared ?? throw new RaftReplayException(
            $"The data of {group} has no digests to compare with. Run the node with your present release and this "
            + "version of RaftAkka, and copy its folder again.");
    }

    private static RaftReplayReport Compare(string group, ReplayCheck check, EntryLog log, IStateMachine machine)
    {
        check.CompareTypes(machine.Abilities);
        if (check.Digest.Index >= check.First && !check.IsPossibleWith(log))
            throw new RaftReplayException($"The log of {group} lacks its last entries. Copy a stopped node's folder.");
        check.ApplyAll(log);
        if (check.Compare() is { } difference)
            throw new RaftReplayException(
                $"This release changes the past of {group}: {difference}. Give the changed command a new Version, or "
                + "the machine a successor.");
        var commands = log.Slice(check.First, int.MaxValue, long.MaxValue)
            .Count(entry => entry.Index <= check.Digest.Index && entry.Kind == EntryKind.Command);
        return new(1, commands, check.ComparesState ? 1 : 0) { Warning = check.Types?.Edits };
    }
}

/// <summary>What <see cref="RaftReplay"/> has found to be the same.</summary>
/// <param name="Groups">The number of groups: 1, or that of the shards.</param>
/// <param name="Commands">
/// The commands whose replies were compared. Only those after the latest snapshot are replayed, so it can be 0.
/// </param>
/// <param name="States">The number of groups whose state was compared too.</param>
public sealed record RaftReplayReport(int Groups, long Commands, int States)
{
    /// <summary>
    /// Names edited defaults, and new members without one, that change no value in this data; otherwise null.
    /// </summary>
    public string? Warning { get; init; }
}

/// <summary>A release does not reproduce the past of a node, or that could not be checked.</summary>
public sealed class RaftReplayException : Exception
{
    internal RaftReplayException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
