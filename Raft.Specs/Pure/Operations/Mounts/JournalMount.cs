using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Mounts;

/// <summary>
/// The journals and notes of one server. It stands in for <c>JournalGuard</c>, and asks the same pure code.
/// It also remembers what the node has promised, and checks each verdict against that: a node that starts has its
/// term, its vote and its entries, or knows that it lacks entries; and it never refuses the journal that has them.
/// </summary>
internal sealed class JournalMount
{
    private const string Own = "own", Other = "other", Inside = "journal.db/events";

    private readonly Site _site;
    private readonly SortedDictionary<string, JournalStamp> _notes = new(StringComparer.Ordinal);
    private (long Term, NodeId? Vote, (long Term, long Index) End) _promised;
    private Replica? _replica;                  // of a run that has not been evaluated yet
    private long? _othersLastEvent;
    private int _generation, _life, _names;

    public JournalMount(Site site, Server server, bool isInside)
    {
        (_site, Server, IsInside) = (site, server, isInside);
        Mounted = Right = Add("disk", null);
        (server.StartsNode, server.BeforeWipe) = (Start, Replace);
    }

    public Server Server { get; }

    /// <summary>Whether the journal has always been in the data folder.</summary>
    public bool IsInside { get; private set; }

    public List<Volume> Volumes { get; } = [];

    public Volume Mounted { get; private set; }

    /// <summary>The volume that the node has last been whole on, or has chosen by outdating the others.</summary>
    public Volume Right { get; private set; }

    /// <summary>The verdicts of all starts, the latest last.</summary>
    public List<JournalVerdict> Verdicts { get; } = [];

    private SimulatedDisk Disk => Server.Node.Disk;

    /// <summary>Stops the node, and notes what it has promised.</summary>
    public void Stop()
    {
        Server.Node.Crash();
        Mounted.Events = Disk.Journal;
        if (_replica is not { } replica)
            return;
        var ledger = Disk.ReadLedger();
        (_replica, Right) = (null, replica.LacksEntries ? Right : Mounted);
        if (Right == Mounted || ledger.VotedFor is not null)        // a term alone is no promise
            _promised = (ledger.Term, ledger.VotedFor, replica.LacksEntries ? _promised.End : ledger.Log.End);
    }

    /// <summary>Whether a volume lacks nothing newer than the mark, which no verdict could notice.</summary>
    public bool CanNotice(Volume volume) => volume.Stamp is null || volume.Life < _life || volume.HasEventsOf(Right)
        || (Disk.Mark is { LastLogIndex: > 0 } mark && HasVote(mark.Term, mark.VotedFor)
            && (mark.Position >= Right.Highest || Math.Max(volume.Highest, Disk.Latest.Position) < mark.Position));

    /// <summary>Changes the volume of a stopped node.</summary>
    public void Mount(Volume volume)
    {
        Stop();
        _site.Cluster.Say($"{Server.Id} gets the volume {volume}");
        (Mounted, Disk.Journal) = (volume, volume.Events);
    }

    /// <summary>Copies the mounted volume, also while the node runs. A disk's clone has the same file.</summary>
    public Volume Copy(bool isClone)
    {
        var copy = Add(isClone ? "clone" : "copy", Mounted.Stamp);
        copy.Stamp = isClone || copy.Stamp is null ? copy.Stamp : copy.Stamp with { Birth = $"file {_names}" };
        (copy.Events, copy.OthersEvents) = (Disk.Journal, Mounted.OthersEvents);
        (copy.Life, copy.IsChosen) = (Mounted.Life, Mounted.IsChosen);
        return copy;
    }

    public Volume Add(string name, JournalStamp? stamp)
    {
        Volumes.Add(new Volume($"{name} {++_names}") { Stamp = stamp, Life = _life });
        return Volumes[^1];
    }

    /// <summary>A plug-in opens the journal, which creates a missing one.</summary>
    public void Open()
    {
        IsInside &= Mounted.Stamp is not null || LastEvent() is null;
        Mounted.Stamp ??= new(0, 0, $"file {++_names}");
    }

    /// <summary>Another group of the process starts and writes, or is recovered on whatever journal is there.</summary>
    public void RunOtherGroup(bool isRecovered)
    {
        if (FactsOf(Other) is var facts && (facts.IsMissed || (facts.IsForeign && !isRecovered)))
            return;
        _site.Cluster.Say($"another group of {Server.Id} {(isRecovered ? "is recovered" : "runs")} on {Mounted}");
        Open();
        Mounted.IsChosen |= isRecovered;
        Claim(Other, isRecovered);
        _othersLastEvent = Mounted.OthersEvents = Math.Max(Mounted.OthersEvents, _othersLastEvent ?? 0) + 1;
    }

    /// <summary>Prepares a stopped node as <c>raft recover</c> does. Returns false if it has no data.</summary>
    public bool BeginRecovery()
    {
        var ((position, snapshot), (deleted, kept)) = (Disk.Latest, Disk.Journal);
        var origin = new EventOrigin(snapshot);
        foreach (var (at, happened) in kept.Index())
            (deleted + at < position ? (Action<RaftEvent>)origin.AddEarlier : origin.AddLater)(happened);
        var setsAside = FactsOf(Own).IsForeign && origin.IsForeign(Disk.Written - position);
        if (Mounted.Stamp is null || (snapshot is null && (setsAside || Disk.ReadLedger().Log.LastIndex == 0)))
            return false;
        if (setsAside)
            Disk.Journal = (0, []);
        if (Mounted != Right)
            Server.Forget();
        Claim(Own, outdatesCopies: true);
        (_promised, Right) = (default, Mounted);
        return true;
    }

    /// <summary>Empties the data folder of a stopped node, and leaves its journal.</summary>
    public void EmptyFolder()
    {
        Server.Node.ReplaceDisk();
        _notes.Clear();
        (Disk.Journal, _othersLastEvent, _generation) = (Mounted.Events, null, 0);
    }

    /// <summary>The facts of a start, for the node or for the other group.</summary>
    public JournalFacts FactsOf(string id = Own) => new(
        Mounted.Stamp ?? JournalStamp.None, id == Own ? Disk.Written : Mounted.OthersEvents,
        _notes.GetValueOrDefault(id), id == Own ? LastEvent() : _othersLastEvent, id == Own && Mounted.WasRefused,
        IsMissed: Mounted.Stamp is null && (LastEvent() ?? _othersLastEvent) is not null, IsInside,
        IsInside && id == Own
            && JournalFacts.LacksEntriesOfAnother(Disk.Mark, Inside, Disk.ReadLedger(), Disk.Written));

    private bool HasVote(long term, NodeId? vote) =>
        term > _promised.Term || (term == _promised.Term && vote == (_promised.Vote ?? vote));

    private long? LastEvent() => Disk is { Mark: null, Latest.Record: null }
        ? null
        : JournalFacts.LastEventOf(Disk.Latest.Position, Disk.Mark, Disk.Latest.Record is { } one ? [one] : []);

    private void Start(Action start)
    {
        Stop();
        var facts = FactsOf();
        Verdicts.Add(facts.Verdict);
        _site.Cluster.Say($"{Server.Id} judges {Mounted}: {facts.Verdict}, by {facts}");
        if (facts.Verdict is not (JournalVerdict.Own or JournalVerdict.Unknown))
        {
            Mounted.WasRefused |= facts is { IsForeign: true, Highest: > 0 };
            if (Mounted == Right)
                throw new CheckFailed($"{Server.Id} refuses its right journal: {facts}");
            return;
        }

        Open();
        Claim(Own, outdatesCopies: false);
        Server.Node.JournalPlace =
            IsInside ? new(Inside) : new(Consent: "Mount the disk", OutdateCopies: () => Claim(Own, true));
        start();
        var (ledger, lacksEntries) = (Server.Ledger, (_replica = Server.Node.Replica).LacksEntries);
        if (!HasVote(ledger.Term, ledger.VotedFor) || !(lacksEntries || EntryLog.Covers(ledger.Log.End, _promised.End)))
            throw new CheckFailed($"{Server.Id} starts with {Mounted}, and has forgotten {_promised}");
    }

    private void Claim(string id, bool outdatesCopies)
    {
        if (IsInside)
            return;
        Mounted.WasRefused &= id != Own;
        var claim = JournalClaim.Of(
            id, Mounted.Stamp!, outdatesCopies, _notes.Keys, one => _notes.GetValueOrDefault(one), FactsOf);
        claim.Dropped.ForEach(one => _notes.Remove(one));
        if (claim.NeedsIdentity)
            Mounted.Stamp = Mounted.Stamp! with { Identity = ++_names };
        if (outdatesCopies)
            Mounted.Stamp = Mounted.Stamp! with
            {
                Generation = _generation = Math.Max(_generation, Mounted.Stamp.Generation) + 1,
            };
        claim.Noted.ForEach(one => _notes[one] = Mounted.Stamp!);
        if (id == Own && outdatesCopies)
            BeginLife(Mounted);
        else if (Mounted.IsChosen && _notes.GetValueOrDefault(Own) is { } note && note.IsSameFile(Mounted.Stamp!)
            && !note.IsCurrent(Right.Stamp!))
            Right = Mounted;                    // a recovery of one group decides for all that accept its file
    }

    /// <summary>The replica is deleted from its journal, as when a shard moves away, or gets new disks.</summary>
    private void Replace()
    {
        Stop();
        if (!IsInside && Mounted == Right && Mounted.Stamp is not null && _site.Coin())
            Claim(Own, outdatesCopies: true);
        else
        {
            EmptyFolder();
            BeginLife(Mounted = Add("disk", null));
        }

        _promised = default;
    }

    /// <summary>Nothing tells an earlier life's journal without an identity from one that 0.6.0 has written.</summary>
    private void BeginLife(Volume right)
    {
        (Right, right.Life) = (right, ++_life);
        Volumes.RemoveAll(volume => volume != right && volume is { Stamp.Identity: 0, Highest: > 0 });
    }
}
