using System.Collections.Immutable;

namespace Raft.Actors.Protocol;

/// <summary>A member of the cluster.</summary>
/// <param name="Node">The member's name.</param>
/// <param name="Address">The address of its Akka.Remote, as <c>host:port</c>.</param>
/// <param name="Priority">
/// The priority in elections, 0 to 100. A member with 0 leads only if no other voter can win because this member has
/// newer entries. It transfers leadership as soon as a voter with a higher priority has them.
/// </param>
/// <param name="Incarnation">
/// The random id of the disk with which the member joined, or 0 if it is not known yet. A node with the same name and
/// another disk has lost its votes and entries. The others ignore it until it is added again.
/// </param>
public sealed record Member(NodeId Node, string Address, int Priority = Member.DefaultPriority, long Incarnation = 0)
{
    /// <summary>The default priority of a member.</summary>
    public const int DefaultPriority = 1;

    /// <summary>
    /// The feature level that the member has told the leader: see <see cref="Machines.IStateMachine.Level"/>. It is 0
    /// until then.
    /// </summary>
    public int Level { get; init; }

    /// <summary>
    /// The feature level of RaftAkka that the member has told the leader. It is 0 until then, and for version 0.3.0.
    /// </summary>
    [field: NotData]
    internal int LibraryLevel { get; init; }

    /// <summary>Its host and port, in the spelling by which addresses are compared.</summary>
    internal string Place => HostNames.PlaceOf(Address);

    /// <summary>Both feature levels.</summary>
    internal FeatureLevel Levels
    {
        get => new(Level, LibraryLevel);
        init => (Level, LibraryLevel) = value;
    }
}

/// <summary>
/// The members of a cluster, with their roles. If <see cref="Outgoing"/> is not empty, the configuration is joint (§6):
/// every decision needs a majority of <see cref="Voters"/> and a majority of <see cref="Outgoing"/>.
/// </summary>
public sealed class ClusterConfiguration : IEquatable<ClusterConfiguration>
{
    /// <summary>
    /// The configuration without members, of a new node that joins an existing cluster. Such a node never starts an
    /// election.
    /// </summary>
    public static readonly ClusterConfiguration Empty =
        new(ImmutableSortedDictionary<NodeId, Member>.Empty, [], [], null, null);

    private ClusterConfiguration(
        ImmutableSortedDictionary<NodeId, Member> members,
        ImmutableSortedSet<NodeId> voters,
        ImmutableSortedSet<NodeId> outgoing,
        ImmutableSortedSet<NodeId>? target,
        ImmutableSortedSet<NodeId>? demoted)
    {
        Members = members;
        Voters = voters;
        Outgoing = outgoing;
        Target = target;
        Demoted = demoted;
        foreach (var (node, member) in members)
        {
            if (member.Priority > HighestPriority && IsVoter(node))
                HighestPriority = member.Priority;
        }
    }

    /// <summary>All nodes that receive the log: voters, outgoing voters and learners.</summary>
    public ImmutableSortedDictionary<NodeId, Member> Members { get; }

    /// <summary>The voters.</summary>
    public ImmutableSortedSet<NodeId> Voters { get; }

    /// <summary>In a joint configuration: the voters of the old configuration. Otherwise empty.</summary>
    public ImmutableSortedSet<NodeId> Outgoing { get; }

    /// <summary>
    /// The voters after the membership change, which waits until the learners among them have caught up. Null if no
    /// change waits.
    /// </summary>
    public ImmutableSortedSet<NodeId>? Target { get; }

    /// <summary>
    /// A number that changes each time an operator restores the cluster from a backup or recovers it from one survivor.
    /// Nodes of different epochs ignore each other. The upper 16 bits count these restarts, and the lower bits tell
    /// apart two restarts that have the same count.
    /// </summary>
    public long Epoch { get; private init; }

    /// <summary>
    /// The feature level of the log: the highest level that a command in it needed. A node with a lower level cannot
    /// apply the log. It is 0 until a command needs a level that older versions cannot read.
    /// </summary>
    public int Level => Levels.Machine;

    /// <summary>
    /// The feature level of RaftAkka that the log needs. It is 0, and version 0.3.0 can read the log, until a command
    /// uses something newer.
    /// </summary>
    public int LibraryLevel => Levels.Library;

    /// <summary>Both feature levels of the log.</summary>
    internal FeatureLevel Levels { get; private init; }

    /// <summary>Where the positions of the epoch begin.</summary>
    internal PositionBase Base { get; private init; }

    /// <summary>
    /// After a restore or a recovery of one node: the number of expected members, until a majority of them votes;
    /// otherwise 0. Only one node can collect such a majority, so a mistake cannot give two groups that serve.
    /// </summary>
    internal int AwaitedVoters { get; private init; }

    /// <summary>
    /// Whether the group runs no timer, effect, leader service or scheduled backup: after a restore, or by an order.
    /// </summary>
    internal bool IsOnHold { get; private init; }

    /// <summary>The key for the group's page tokens. It stays the same, also through a restore.</summary>
    internal TokenKey TokenKey { get; private init; }

    /// <summary>The voters that become learners at the end of the membership change. Null if there are none.</summary>
    public ImmutableSortedSet<NodeId>? Demoted { get; }

    /// <summary>The highest priority of a voter. It is stored, because every message from a leader needs it.</summary>
    internal int HighestPriority { get; }

    /// <summary>Whether the configuration is joint.</summary>
    public bool IsJoint => !Outgoing.IsEmpty;

    /// <summary>Whether <paramref name="node"/> may vote and start elections.</summary>
    public bool IsVoter(NodeId node) => Voters.Contains(node) || Outgoing.Contains(node);

    /// <summary>Whether <paramref name="node"/> receives the log.</summary>
    public bool IsMember(NodeId node) => Members.ContainsKey(node);

    /// <summary>Creates a configuration in which all members are voters.</summary>
    public static ClusterConfiguration Of(params IEnumerable<Member> voters)
    {
        var members = voters.ToImmutableSortedDictionary(m => m.Node, m => m);
        return new ClusterConfiguration(members, [.. members.Keys], [], null, null);
    }

    /// <summary>Creates a configuration and checks it.</summary>
    /// <exception cref="ArgumentException">A voter is not a member, or there are members without a voter.</exception>
    public static ClusterConfiguration Create(
        IEnumerable<Member> members,
        IEnumerable<NodeId> voters,
        IEnumerable<NodeId>? outgoing = null,
        IEnumerable<NodeId>? target = null,
        IEnumerable<NodeId>? demoted = null)
    {
        var made = new ClusterConfiguration(
            members.ToImmutableSortedDictionary(m => m.Node, m => m),
            [.. voters],
            outgoing is null ? [] : [.. outgoing],
            target is null ? null : [.. target],
            demoted?.ToImmutableSortedSet() is { IsEmpty: false } some ? some : null);
        if (made.Voters.IsEmpty && !made.Members.IsEmpty)
            throw new ArgumentException("a configuration with members needs at least one voter", nameof(voters));
        var unknown = made.Voters.Union(made.Outgoing).Union(made.Target ?? []).Union(made.Demoted ?? [])
            .Where(v => !made.IsMember(v)).ToList();
        if (unknown.Count > 0)
            throw new ArgumentException(
                $"voters must be members, but these are not: {string.Join(", ", unknown)}", nameof(voters));
        return made;
    }

    /// <summary>Returns the same configuration with another epoch.</summary>
    internal ClusterConfiguration In(long epoch) => With(epoch, Levels, Base, AwaitedVoters, IsOnHold);

    /// <summary>Returns the same configuration with other feature levels.</summary>
    internal ClusterConfiguration At(FeatureLevel levels) => With(Epoch, levels, Base, AwaitedVoters, IsOnHold);

    /// <summary>Returns the same configuration with other positions, and another wait for voters.</summary>
    internal ClusterConfiguration From(PositionBase start, int awaitedVoters) =>
        With(Epoch, Levels, start, awaitedVoters, IsOnHold);

    /// <summary>Returns the same configuration with or without the hold.</summary>
    internal ClusterConfiguration WithHold(bool isOn) => With(Epoch, Levels, Base, AwaitedVoters, isOn);

    /// <summary>Returns the same configuration with a key, if it has none and all nodes can store one.</summary>
    internal ClusterConfiguration OrWith(TokenKey key) =>
        TokenKey == default && LibraryLevel >= FeatureLevel.SafeDefaults
            ? With(Epoch, Levels, Base, AwaitedVoters, IsOnHold, key)
            : this;

    /// <summary>Returns these members as the next configuration of a log, which keeps all but its members.</summary>
    internal ClusterConfiguration After(ClusterConfiguration before) => With(
        before.Epoch, before.Levels, before.Base, Voters.Count * 2 > before.AwaitedVoters ? 0 : before.AwaitedVoters,
        before.IsOnHold, before.TokenKey);

    private ClusterConfiguration With(
        long epoch, FeatureLevel levels, PositionBase start, int awaitedVoters, bool isOnHold, TokenKey? key = null) =>
        (epoch, levels, start, awaitedVoters, isOnHold, key ?? TokenKey)
            == (Epoch, Levels, Base, AwaitedVoters, IsOnHold, TokenKey)
            ? this
            : new ClusterConfiguration(Members, Voters, Outgoing, Target, Demoted)
            {
                Epoch = epoch,
                Levels = levels,
                Base = start,
                AwaitedVoters = awaitedVoters,
                IsOnHold = isOnHold,
                TokenKey = key ?? TokenKey,
            };

    /// <summary>Computes the epoch after a recovery or a restore.</summary>
    /// <param name="epoch">The last epoch.</param>
    /// <param name="mark">A number that only the nodes of this recovery or restore have.</param>
    internal static long EpochAfter(long epoch, long mark) => (((epoch >> 48) + 1) << 48) | FirstEpoch(mark);

    /// <summary>
    /// Computes the epoch of a cluster that one node bootstraps. So two clusters that were bootstrapped separately have
    /// different epochs.
    /// </summary>
    /// <param name="mark">A number that no other node has.</param>
    internal static long FirstEpoch(long mark) => mark & ((1L << 48) - 1);

    /// <summary>How many restores and recoveries lie before an epoch.</summary>
    internal static int RestartsIn(long epoch) => (int)(epoch >> 48);

    /// <summary>
    /// A number that orders the entries of all epochs of a log. Clients see <see cref="PositionAt"/>.
    /// </summary>
    internal static long PositionOf(long epoch, long index) => ((epoch >> 48) << 40) + index;

    /// <summary>
    /// The position of an entry, for clients and state machines. It also grows from epoch to epoch. So a session id, a
    /// version or a fencing token is unique, also after a restore or the loss of a majority.
    /// </summary>
    internal long PositionAt(long index) =>
        Base.Position == 0 ? PositionOf(Epoch, index) : Base.Position + (index - Base.Index);

    /// <summary>An epoch that has this position. All positions of the next epoch are higher.</summary>
    internal static long EpochOf(long position) => (position >> 40) << 48;

    /// <inheritdoc/>
    public bool Equals(ClusterConfiguration? other) =>
        other is not null && Epoch == other.Epoch && Levels == other.Levels && TokenKey == other.TokenKey
        && Base == other.Base && AwaitedVoters == other.AwaitedVoters && IsOnHold == other.IsOnHold
        && Members.Values.SequenceEqual(other.Members.Values) && Voters.SetEquals(other.Voters)
        && Outgoing.SetEquals(other.Outgoing)
        && AreSame(Target, other.Target) && AreSame(Demoted, other.Demoted);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClusterConfiguration);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Members.Count, Voters.Count, Outgoing.Count, Target?.Count);

    /// <inheritdoc/>
    public override string ToString()
    {
        var learners = Members.Keys.Where(m => !IsVoter(m)).ToList();
        return $"voters({string.Join(' ', Voters)})"
            + (IsJoint ? $" leaving({string.Join(' ', Outgoing)})" : "")
            + (learners.Count > 0 ? $" learners({string.Join(' ', learners)})" : "")
            + (Target is not null ? $" target({string.Join(' ', Target)})" : "")
            + (Demoted is not null ? $" demoted({string.Join(' ', Demoted)})" : "");
    }

    private static bool AreSame(ImmutableSortedSet<NodeId>? one, ImmutableSortedSet<NodeId>? other) =>
        one is null ? other is null : other is not null && one.SetEquals(other);
}
