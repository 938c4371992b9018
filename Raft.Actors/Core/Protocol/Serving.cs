namespace Raft.Actors.Protocol;

/// <summary>The facts that keep a node from serving. Their numbers are sent in its status.</summary>
[Flags]
internal enum Blockers
{
    None = 0,

    /// <summary>A majority has outvoted its state.</summary>
    Diverged = 1 << 0,

    /// <summary>It has given up a damaged state, and waits for that of a leader.</summary>
    Repairing = 1 << 1,

    /// <summary>It knows that it is no member any more.</summary>
    Removed = 1 << 2,

    /// <summary>The leader knows it with another disk, and sends it no data.</summary>
    OtherDisk = 1 << 3,

    /// <summary>It hears another history, and its own voters are no majority of the voters of both.</summary>
    Outnumbered = 1 << 4,

    /// <summary>It was restored or recovered, and too few members have joined.</summary>
    AwaitsVoters = 1 << 5,

    /// <summary>It is empty, and a listed member has the data of a cluster.</summary>
    AwaitsHistory = 1 << 6,

    /// <summary>It is empty, and founds a cluster only when all listed members have said that they are too.</summary>
    AwaitsFounders = 1 << 7,

    /// <summary>It knows no leader now.</summary>
    NoLeader = 1 << 8,

    /// <summary>It has known no leader for longer than an election takes.</summary>
    NoLeaderForLong = 1 << 9,

    /// <summary>A follower lacks a recent round trip to its leader, or a leader one to a majority.</summary>
    CutOff = 1 << 10,

    /// <summary>It has not applied what its leader had committed an election timeout ago.</summary>
    Behind = 1 << 11,

    /// <summary>Since its start it has neither applied its own log nor caught up with a leader.</summary>
    NotReplayed = 1 << 12,

    /// <summary>Its disk has never had all that was committed when it joined.</summary>
    Incomplete = 1 << 13,

    /// <summary>It has no entry and cannot found a cluster, and no leader sends it anything.</summary>
    AwaitsAdding = 1 << 14,

    /// <summary>It has known no leader for long, and its log has another address for it than its settings.</summary>
    OtherAddress = 1 << 15,

    /// <summary>It is empty, and founds nothing without an operator's order.</summary>
    AwaitsBootstrap = 1 << 16,

    /// <summary>It has that order, and is still empty.</summary>
    BeingFounded = 1 << 17,

    /// <summary>Its release would misread its tables, or needs a newer library on another member.</summary>
    Incompatible = 1 << 20,

    /// <summary>The catalog lacks what its release adds, or it has not checked a migration's indexes yet.</summary>
    Undeclared = 1 << 21,
}

/// <summary>
/// What a node may serve. This is the only rule for that: watches, stale reads and forwarding ask it, and so does the
/// list of problems, from which probes and health checks select.
/// </summary>
/// <param name="Blockers">The facts.</param>
internal readonly record struct Serving(Blockers Blockers)
{
    /// <summary>The reason of a node that is no member.</summary>
    public const string Removed = "the node was removed from the group: use another node";

    /// <summary>The reason of a node that has not applied its data.</summary>
    public const string NotReplayed = "the node has not replayed its data since its start, and needs a leader for that";

    /// <summary>The reason of a restored node that is alone.</summary>
    public const string AwaitsVoters = "the node was restored or recovered, and waits until a majority of the members "
        + "has joined it. Start the others with empty data folders, or repeat the command and tell it to run alone";

    /// <summary>A node that has not read its disk yet.</summary>
    public static Serving Starting { get; } = new(Blockers.NoLeader | Blockers.NotReplayed);

    /// <summary>Whether its state may lack much more than the last moment's writes.</summary>
    public bool MayBeOutdated => Has(
        Blockers.NotReplayed | Blockers.Incomplete | Blockers.NoLeaderForLong | Blockers.CutOff
        | Blockers.Removed | Blockers.OtherDisk);

    /// <summary>Why an empty node objects to a founding, or which member does; otherwise null.</summary>
    public string? Veto { get; init; }

    /// <summary>Whether new clients should come to this node.</summary>
    public bool IsReady => Blockers == Blockers.None;

    /// <summary>Whether it gets no more changes, so that its watches must end. An election is no reason.</summary>
    public bool IsStalled => Has(Blockers.Diverged | Blockers.Repairing | Blockers.Removed | Blockers.OtherDisk
        | Blockers.NoLeaderForLong | Blockers.CutOff);

    /// <summary>Whether a read would wait for this node's state, so that the leader should answer it.</summary>
    public bool IsLagging => Has(Blockers.Behind | Blockers.OtherDisk | Blockers.Repairing);

    /// <summary>Whether its state says nothing about the group's, not even who may use it.</summary>
    public bool LacksData => Has(Blockers.Incomplete | Blockers.OtherDisk);

    /// <summary>Whether it waits for the order and knows no member with data, or has just got the order.</summary>
    public bool IsUnfounded =>
        Has(Blockers.BeingFounded) || (Has(Blockers.AwaitsBootstrap) && !Has(Blockers.AwaitsHistory));

    /// <summary>Whether it has one of these blockers.</summary>
    public bool Has(Blockers any) => (Blockers & any) != 0;
}
