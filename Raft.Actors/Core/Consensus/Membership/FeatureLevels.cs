using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The feature levels of the members. A level stands for the commands that a version of the state machine and of the
/// library can apply. Each message between nodes tells the sender's level, and the leader keeps the levels in the
/// configuration. So a new leader knows them too, also those of members that do not answer.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="ledger">The node's ledger.</param>
/// <param name="own">The level of this node.</param>
internal sealed class FeatureLevels(NodeId self, Ledger ledger, FeatureLevel own)
{
    /// <summary>
    /// The first feature level that is recorded by an entry of a special kind. Versions below it report no level in
    /// their messages, and cannot read that entry.
    /// </summary>
    public const int FirstWritten = 2;

    /// <summary>The level of a command that this version cannot read.</summary>
    public const int Unreadable = int.MaxValue;

    private const int MaxHeard = 256;

    private static readonly int[] OneClass = [0];

    private readonly Dictionary<NodeId, FeatureLevel> _heard = [];
    private readonly Dictionary<NodeId, IReadOnlyList<int>?> _classes = [];
    private readonly HashSet<NodeId> _tooOld = [];

    /// <summary>The level of the log.</summary>
    public FeatureLevel OfLog => ledger.Configuration.Levels;

    /// <summary>This node's <see cref="Received.Classes"/>.</summary>
    public IReadOnlyList<int>? Classes { get; set; }

    /// <summary>For a shard of a placed set: returns what its host knows. Otherwise null.</summary>
    public Func<ShardLocation>? Location { get; set; }

    /// <summary>Records the feature levels that a peer reports in a message.</summary>
    public void Heard(Received received)
    {
        if (_heard.Count >= MaxHeard && !_heard.ContainsKey(received.From))
            Forget();
        _heard[received.From] = new(LevelOf(received), received.LibraryLevel);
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

    /// <summary>
    /// A node's level: the one that it last reported, or else the one in the configuration, or else 0.
    /// </summary>
    public FeatureLevel Of(NodeId node)
    {
        if (node == self)
            return own;
        return _heard.TryGetValue(node, out var heard) ? heard
            : ledger.Configuration.Members.TryGetValue(node, out var member) ? member.Levels
            : default;
    }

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
        var members = ledger.Configuration.Members.Keys;
        if (isNewLeader && members.Except([self, .. _heard.Keys]).ToList() is [var silent, ..])
            return new CommandAnswer.NotCommitted($"{silent} has not told its version yet");
        var behind = Behind(needed);
        if (behind.Count == 0)
            return null;
        // A leader that lacks the level cannot judge the classes of the members that have it.
        if (!own.Covers(needed) && behind.Contains(self))
            behind.RemoveAll(member => Of(member).Covers(needed) || IsHostWith(member, needed));
        return behind.Exists(HasAnswered) ? CommandAnswer.NeedsUpgrade.Of(behind) : new CommandAnswer.NeedsUpgrade(
            $"{string.Join(", ", behind)} has never responded, so its version is unknown: start it, or remove it",
            behind);
    }

    private bool IsHostWith(NodeId node, FeatureLevel level) =>
        Location?.Invoke().Hosts.Any(host => host.Node == node && host.Levels.Covers(level)) == true;

    /// <summary>Whether every peer that has reported its level supports this one.</summary>
    public bool DoAllHeardKnow(FeatureLevel level) => _heard.Values.All(heard => heard.Covers(level));

    /// <summary>Returns a level if the log lacks it and all members know it; otherwise 0.</summary>
    public FeatureLevel IfKnown(FeatureLevel level, bool isNewLeader) =>
        MustRaise(level) && Refuse(level, isNewLeader) is null ? level : default;

    /// <summary>
    /// The level with which a log begins its tables, or 0 for any other. A new group has no version to go back to, so
    /// it takes the newest format that its hosts know. An existing one waits for its operator.
    /// </summary>
    public FeatureLevel ForNewTables(FeatureLevel next, bool isNewLeader) =>
        OfLog.Machine < FeatureLevel.Tables && next.Machine >= FeatureLevel.Tables
        && !HostsBehind(new(0, FeatureLevel.FormerRows)).Any()
            ? IfKnown(next.And(new(0, FeatureLevel.FormerRows)), isNewLeader)
            : default;

    /// <summary>Whether the log needs a higher level before it gets a command.</summary>
    public bool MustRaise(FeatureLevel needed) => !OfLog.Covers(needed);

    /// <summary>
    /// The kind of entry that raises the log to a level. Level 1 uses an ordinary configuration entry, because the
    /// release that has level 1 knows no special kind and must be able to read it.
    /// </summary>
    public static EntryKind KindFor(FeatureLevel level) =>
        level.Library > 0 ? EntryKind.LibraryLevel
        : level.Machine < FirstWritten ? EntryKind.Configuration : EntryKind.Level;

    /// <summary>
    /// Whether it is safe to send a node entries and to vote for it. Two kinds of old version would misapply the log
    /// without noticing: those that predate feature levels, and 0.3.0, which ignores the library's level. Later
    /// versions check the level themselves and stop with a clear message, so they always pass.
    /// </summary>
    public bool CanRead(NodeId node) => OfLog == default
        || Of(node).Covers(new(Math.Min(OfLog.Machine, FirstWritten), Math.Min(OfLog.Library, FeatureLevel.Stamps)));

    /// <summary>Whether this is the first time that a node cannot read the log, so that it is logged once.</summary>
    public bool IsFirstTooOld(NodeId node) => _heard.ContainsKey(node) && _tooOld.Add(node);

    /// <summary>
    /// The members that keep the log from a level. A voter that has never started does not delay the record of effects,
    /// because it could then start with a later release, and replay commands that have none. Nor does it delay the
    /// first command of tables.
    /// </summary>
    public List<NodeId> Behind(FeatureLevel level)
    {
        var missing = level.Beyond(OfLog);
        return
        [
            .. ledger.Configuration.Members.Keys.Where(member => !Knows(member, missing) && !IsUnstarted(member)
                && (HasAnswered(member) || missing != new FeatureLevel(0, FeatureLevel.Records))
                && (HasAnswered(member) || missing.Machine != FeatureLevel.Tables)),
            .. missing.Machine != FeatureLevel.Tables && missing.Machine > 0 ? HostsBehind(missing) : [],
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

    private bool HasAnswered(NodeId node) => node == self || _heard.ContainsKey(node)
        || ledger.Configuration.Members.GetValueOrDefault(node) is not { Incarnation: 0 };

    // Whether a node is a learner that has never run. Its unknown version does not block a new level: if it turns out
    // to be too old, it is treated like any old node that is added later.
    private bool IsUnstarted(NodeId node) => node != self && !_heard.ContainsKey(node)
        && !ledger.Configuration.IsVoter(node) && ledger.Configuration.Members[node] is { Incarnation: 0, Level: 0 };

    // The state machine's level on the sender. The two oldest releases report none, so the epoch tells them apart: the
    // release with level 0 sends no epoch, and the one with level 1 sends it as soon as it has members.
    private static int LevelOf(Received received) => received.Level ?? (received.Epoch is null ? 0 : 1);
}
