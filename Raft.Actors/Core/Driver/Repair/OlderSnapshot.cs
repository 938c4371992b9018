using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The substitute for a damaged image: the snapshot before it, and the committed entries between the two. They give
/// exactly the state of that image, so the ledger and all promises of the node stay as they are.
/// </summary>
/// <param name="Snapshot">The older snapshot, or null if the entries begin with the empty state.</param>
/// <param name="Entries">The entries up to the latest snapshot.</param>
internal sealed record OlderSnapshot(LedgerSnapshot? Snapshot, IReadOnlyList<LogEntry> Entries)
{
    /// <summary>Returns the substitute if all of it is there and sound. This blocks, and changes no state.</summary>
    public static OlderSnapshot? Find(PositionedSnapshot latest, IImageStore images, StateOnDisk disk)
    {
        var (record, header) = (latest.Snapshot, latest.Snapshot.Snapshot);
        if (record.IsFromLeader || record.PreviousPosition >= latest.Position)
            return null;
        try
        {
            var (older, events) = images.ReadBetween(record.PreviousPosition, latest.Position);
            if (events.Count != latest.Position - record.PreviousPosition)
                return null;
            var ledger = new Ledger();
            foreach (var happened in older is null ? events : events.Prepend(older))
                ledger.Apply(happened);
            var (log, state) = (ledger.Log, older is { Snapshot.Index: > 0 } ? older : null);
            if (ledger.Bootstrap is null || log.TermAt(header.Index) != header.Term || !disk.Fits(state))
                return null;
            if (state is not null)
                images.Open(state).Dispose();
            return new(state, [.. ledger.TailAfter(log.BaseIndex).TakeWhile(entry => entry.Index <= header.Index)]);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or InvariantViolation)
        {
            return null;                        // it is damaged too, or the events do not follow it
        }
    }
}
