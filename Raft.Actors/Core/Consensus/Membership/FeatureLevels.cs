using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The feature levels of the members. A level stands for the commands that a version of the state machine and of the
/// library can apply. Each message between nodes tells the sender's level, and the leader keeps the levels in the
/// configuration. So a new leader knows them too, also those of members that do not answer.
/// <para>
/// No version below the <see cref="Floor"/> can take part. So a member that is silent counts as having at least that
/// level, whatever it ran last.
/// </para>
/// </summary>
/// <param name="self">This node.</param>
/// <param name="ledger">The node's ledger.</param>
/// <param name="own">The level of this node.</param>
internal sealed class FeatureLevels(NodeId self, Ledger ledger, FeatureLevel own)
{
    /// <summary>
    /// The first level of a state machine that a log always records before its commands. The leaders of the two oldest
    /// releases appended those of level 1 without it.
    /// </summary>
    public const int FirstWritten = 2;

    /// <summary>The level of a command that this version cannot read.</summary>
    public const int Unreadable = int.MaxValue;

    /// <summary>What an operator can do about a node below the floor.</summary>
    public const string UpgradeWays = "Upgrade all nodes to RaftAkka 0.8.0 first, one at a time. Or stop all nodes, "
        + "and then start them with this version";

    private const int MaxHeard = 256;

    private static readonly int[] OneClass = [0];

    private readonly Dictionary<NodeId, FeatureLevel> _heard = [];
    private readonly Dictionary<NodeId, IReadOnlyList<int>?> _classes = [];

    /// <summary>The level of the log.</summary>
    public FeatureLevel OfLog => ledger.Configuration.Levels;

    /// <summary>The levels that the oldest version knows which can run beside this one. Commands need them.</summary>
    public FeatureLevel Floor { get; set; }

    /// <summary>Whether a node is running with a version below the <see cref="Floor"/>, and so is refused.</summary>
    public Func<NodeId, bool> IsBelowFloor { get; set; } = _ => false;

    /// <summary>Whether this node's release is refused, or may yet be. The previous one can then return.</summary>
    public Func<bool> IsInDoubt { get; set; } = () => false;

    /// <summary>
    /// The levels with which a new history begins: those of the library that its founders know. The level of a user's
    /// state machine waits for the first command that needs it, so that its release can be rolled back until then.
    /// </summary>
    public FeatureLevel OfNewHistory => DoAllHeardKnow(Newest) ? Newest : Floor;

    private FeatureLevel Newest => Floor.And(new(0, own.Library));

    /// <summary>This node's <see cref="Received.Classes"/>.</summary>
    public IReadOnlyList<int>? Classes { get; set; }

    /// <summary>For a shard of a placed set: returns what its host knows. Otherwise null.</summary>
    public Func<ShardLocation>? Location { get; set; }

    /// <summary>Records the feature levels that a peer reports in a message.</summary>
    public void Heard(Received received)
    {
        if (_heard.Count >= MaxHeard && !_heard.ContainsKey(received.From))
            Forget();
        _heard[received.From] = new(received.Level ?? 0, received.LibraryLevel);
        _classes[received.From] = received.Classes;
    }

    /// <summary>
    /// Forgets the reported levels before an election. A follower hears only from its leader, so what it remembers of
    /// the other members may date from before their last upgrade or downgrade.
    /// </summary>
    public void Forget()
    {
        _heard.Clear();
        _classes.Clear();
    }

    /// <summary>The level that a node has last reported, or else the one in the configuration, or else 0.</summary>
    public FeatureLevel Reported(NodeId node)
    {
        if (node == self)
            return own;
        return _heard.TryGetValue(node, out var heard) ? heard
            : ledger.Configuration.Members.TryGetValue(node, out var member) ? member.Levels
            : default;
    }

    /// <summary>The level that a node knows whenever it takes part; 0 while it runs below the floor.</summary>
    public FeatureLevel Of(NodeId node) => IsBelowFloor(node) ? default : Reported(node).And(Floor);

    /// <summary>
    /// Whether a node knows a level, and means the same by it as this one. After a successor was withdrawn, its level
    /// activates a class in one release, and nothing or an added command in the next.
    /// </summary>
    public bool Knows(NodeId node, FeatureLevel level) =>
        Of(node).Covers(level) && (!_classes.TryGetValue(node, out var reported) || MeansTheSame(reported, level));

    /// <summary>
    /// The hosts of a placed set that are no members, and do not know a level. They hold it back like members, because
    /// a shard may move to them, and because a rollout is not complete without them.
    /// </summary>
    public IEnumerable<NodeId> HostsBehind(FeatureLevel level) =>
        from host in Location?.Invoke().Hosts ?? []
        where !ledger.Configuration.IsMember(host.Node)
            && (host.IsRefused || !host.Levels.Covers(level) || !MeansTheSame(host.Classes, level))
        select host.Node;

    /// <summary>A new level for the log, with the successor that it activates in this release.</summary>
    public FeatureLevel WithClass(FeatureLevel level) => level.And(default(FeatureLevel) with
    {
        Class = Classes?.LastOrDefault(begin => begin > OfLog.Machine && begin <= level.Machine) ?? 0,
    });

    /// <summary>The reason why the leader must not append a command, or null.</summary>
    /// <param name="needed">The level that the command needs.</param>
    /// <param name="isNewLeader">
    /// Whether this node has been the leader for a short time only. Members that did not answer yet may still tell
    /// another level than the configuration has, so the client should try again.
    /// </param>
    public CommandAnswer? Refuse(FeatureLevel needed, bool isNewLeader) =>
        OfLog.Covers(needed) ? null : RefuseRaise(needed, isNewLeader);

    private CommandAnswer? RefuseRaise(FeatureLevel needed, bool isNewLeader)
    {
        if (needed.Machine == Unreadable)
            return new CommandAnswer.Refused(
                $"the leader, {self}, cannot read this command: it is damaged, or of a newer version");
        if (isNewLeader && ledger.Configuration.Members.Values.FirstOrDefault(MayBeBehind) is { } silent)
            return new CommandAnswer.NotCommitted($"{silent.Node} has not told its version yet");
        var behind = Behind(needed);
        if (behind.Count == 0)
            return null;
        if (behind.FindAll(member => IsBelowFloor(member)) is [_, ..] old)
            return new CommandAnswer.NeedsUpgrade(
                $"{string.Join(", ", old)} runs a version of RaftAkka before 0.8.0. {UpgradeWays}", old);
        // A leader that lacks the level cannot judge the classes of the members that have it.
        if (!own.Covers(needed) && behind.Contains(self))
            behind.RemoveAll(member => Of(member).Covers(needed) || IsHostWith(member, needed));
        return behind.Exists(HasAnswered) ? CommandAnswer.NeedsUpgrade.Of(behind) : new CommandAnswer.NeedsUpgrade(
            $"{string.Join(", ", behind)} has never responded, so its version is unknown: start it, or remove it",
            behind);

        // Only a member that last ran below the floor can still do so.
        bool MayBeBehind(Member member) => member.Node != self && !_heard.ContainsKey(member.Node)
            && (!Floor.Covers(needed.Beyond(OfLog)) || (member.Incarnation != 0 && !member.Levels.Covers(Floor)));
    }

    private bool IsHostWith(NodeId node, FeatureLevel level) =>
        Location?.Invoke().Hosts.Any(host => host.Node == node && host.Levels.Covers(level)) == true;

    /// <summary>Whether every peer that has reported its level supports this one.</summary>
    public bool DoAllHeardKnow(FeatureLevel level) => _heard.Values.All(heard => heard.Covers(level));

    /// <summary>Returns a level if the log lacks it and all members know it; otherwise 0.</summary>
    public FeatureLevel IfKnown(FeatureLevel level, bool isNewLeader) =>
        MustRaise(level) && Refuse(level, isNewLeader) is null ? level : default;

    /// <summary>
    /// The levels to which a leader raises the log by itself, as far as all members know them; otherwise 0. So the way
    /// back to the previous version stays open until the last member is upgraded.
    /// </summary>
    public FeatureLevel Due(bool isNewLeader) =>
        IfKnown(Floor, isNewLeader).And(MustRaise(Newest) && !IsInDoubt() ? IfKnown(Newest, isNewLeader) : default);

    /// <summary>Whether the log needs a higher level before it gets a command.</summary>
    public bool MustRaise(FeatureLevel needed) => !OfLog.Covers(needed);

    /// <summary>The members, and the other hosts of a placed set, that keep the log from a level.</summary>
    public List<NodeId> Behind(FeatureLevel level)
    {
        var missing = level.Beyond(OfLog);
        var aboveFloor = missing.Beyond(Floor);
        return
        [
            .. ledger.Configuration.Members.Keys.Where(member => !Knows(member, missing) && Counts(member, aboveFloor)),
            .. aboveFloor != default && aboveFloor.Machine != FeatureLevel.Tables ? HostsBehind(aboveFloor) : [],
        ];
    }

    private bool MeansTheSame(IReadOnlyList<int>? reported, FeatureLevel level)
    {
        var (mine, theirs) = (Classes ?? OneClass, reported ?? OneClass);
        // One of the releases may have deleted its oldest classes.
        var from = Math.Max(OfLog.Machine + 1, Math.Max(mine[0], theirs[0]));
        return mine.Where(IsPassed).SequenceEqual(theirs.Where(IsPassed));

        bool IsPassed(int begin) => begin >= from && begin <= level.Machine;
    }

    private bool HasAnswered(NodeId node) => node == self || _heard.ContainsKey(node) || IsBelowFloor(node)
        || ledger.Configuration.Members.GetValueOrDefault(node) is not { Incarnation: 0 };

    // A member that has never answered has no data, and nobody can tell which release it will start with. So it holds
    // back no level of the state machine: if it turns out to be too old, it stops like any old node that is added
    // later. For the library, such a voter counts as the oldest version that can run beside this one.
    private bool Counts(NodeId member, FeatureLevel aboveFloor) =>
        HasAnswered(member) || (aboveFloor.Library > 0 && ledger.Configuration.IsVoter(member));
}
