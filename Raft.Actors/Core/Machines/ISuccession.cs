using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// A state machine with one class for each version, of which one is active. The feature level of the log selects it:
/// the entry that raises the level to that of a later version is the activation, and converts the state.
/// </summary>
internal interface ISuccession
{
    /// <summary>The versions that have a class, the oldest first.</summary>
    IReadOnlyList<int> Known { get; }

    /// <summary>The version that has the applied state.</summary>
    int Active { get; }

    /// <summary>How long all members must know the newest version until it activates itself; null for never.</summary>
    TimeSpan? ActivatesAfter { get; }

    /// <summary>Whether the group has no past. Then the newest version answers queries before its activation.</summary>
    bool IsNewGroup { get; set; }

    /// <summary>The feature level with which a version begins, or 0 for the first one.</summary>
    int LevelOf(int version);

    /// <summary>The version that runs at a feature level of the log, or else the oldest known one.</summary>
    int VersionAt(int level);

    /// <summary>The latest version of a class with its additions, but none beyond a feature level.</summary>
    int LatestIn(int version, int level);

    /// <summary>The first version that can run a command, if that is later than a given one; otherwise 0.</summary>
    int LaterVersionOf(ReadOnlyMemory<byte> command, int version);

    /// <summary>Why this release cannot start with data of a feature level below that of its oldest version.</summary>
    string WhyTooOld(int level);

    /// <summary>Begins to convert the applied state for an activation.</summary>
    /// <param name="version">The later version.</param>
    /// <param name="isRehearsal">Whether to check that the result is repeatable, and fits into a snapshot.</param>
    /// <returns>
    /// The slow work, for any thread. It throws if the conversion fails. Otherwise it returns the action with which
    /// the node's thread keeps the result for the activation.
    /// </returns>
    Func<Action> Prepare(int version, bool isRehearsal);

    /// <summary>Whether the applied state is converted to a version already, so that its activation is fast.</summary>
    bool IsPrepared(int version);

    /// <summary>Frees a converted state, because no activation follows.</summary>
    void Discard();
}

/// <summary>
/// An order to activate a version. A client sends it as a command, but the leader carries it out and never appends it.
/// </summary>
/// <param name="Version">The version.</param>
/// <param name="IsRehearsal">Whether the leader only tries the conversion, or begins the copy of tables.</param>
internal readonly record struct ActivationRequest(int Version, bool IsRehearsal)
{
    /// <summary>The highest version of a state machine.</summary>
    public const int MaxVersion = 1_000_000;

    private const byte Mark = 0xE3;

    /// <summary>Returns null for any other command.</summary>
    public static ActivationRequest? Read(ReadOnlyMemory<byte> command)
    {
        if (command.Span is not [Mark, ..])
            return null;
        var from = new CompactReader(command[1..]);
        var (version, isRehearsal) = (from.Number(), from.Flag());
        return from.Complete && version is > 0 and <= MaxVersion ? new((int)version, isRehearsal) : null;
    }

    public ReadOnlyMemory<byte> Write() => new CompactWriter().Byte(Mark).Number(Version).Flag(IsRehearsal).Written;
}

/// <summary>The versions of a <c>RaftMachine</c> in a group, as its leader knows them.</summary>
/// <param name="Active">The version that runs the commands. It is 1 until a successor has been activated.</param>
/// <param name="Newest">The newest version that has a class. You can activate it if it is not active yet.</param>
/// <param name="Oldest">
/// The oldest version that any member still needs to start. You can delete the classes of earlier versions.
/// </param>
/// <param name="NotUpgraded">The members whose release lacks the newest version, and so prevent its activation.</param>
/// <param name="WithOlderData">The members that have not reported a snapshot of the active version yet.</param>
public sealed record RaftVersions(
    int Active, int Newest, int Oldest, IReadOnlyList<NodeId> NotUpgraded, IReadOnlyList<NodeId> WithOlderData)
{
    private const byte Mark = 0xE2;

    /// <summary>The query for the versions. The leader answers it, and not its state machine.</summary>
    internal static ReadOnlyMemory<byte> Query { get; } = new[] { Mark };

    /// <summary>The latest version that is active in any shard, if the shards differ; otherwise 0.</summary>
    internal int ActiveInSome { get; init; }

    /// <summary>The latest addition to the active class that all members know; 0 from an older leader.</summary>
    internal int Usable { get; init; }

    /// <summary>The latest addition that the log has used, so that no rollback can end it.</summary>
    internal int Used { get; init; }

    /// <summary>For tables: the number of migrations that 0.8.0 has activated and not ended. Otherwise null.</summary>
    internal int? Fills { get; init; }

    /// <summary>For tables: a hash of the steps and indexes of the leader's release.</summary>
    internal long StepsHash { get; init; }

    /// <summary>For tables: whether the leader's release has replaced its steps up to the active version.</summary>
    internal bool HasReplacedSteps { get; init; }

    /// <summary>For tables: the names of those that refuse requests until a migration has switched, or null.</summary>
    internal string? Waiting { get; init; }

    /// <summary>For tables: the copy of their migrations.</summary>
    internal CopyReport Copy { get; init; } = CopyReport.None;

    /// <summary>The state of the upgrade, and the next step.</summary>
    public override string ToString() => Describe(coversAll: true);

    /// <summary>The same for one of several shards, which cannot speak for the others.</summary>
    internal string Describe(bool coversAll) => FormattableString.Invariant($"Version {Active} is active.") + (
        ActiveInSome > 0
            ? FormattableString.Invariant(
                $" Some shards already run version {ActiveInSome}, so do not roll back. Activate it in the others.")
        : Newest > Active && NotUpgraded.Count > 0
            ? FormattableString.Invariant(
                $" Version {Newest} is missing on {string.Join(", ", NotUpgraded)}: finish the rollout first.")
        : Newest > Active && !Copy.Failures.IsEmpty
            ? FormattableString.Invariant($" The migration of version {Copy.Version} has failed: see its problem.")
        : Newest > Active ? FormattableString.Invariant($" Version {Newest} can be activated.")
        : Fills > 0 ? " A migration is still running, so keep its line in your code."
        : Fills == 0 && Active > 1 && coversAll && !HasReplacedSteps
            ? FormattableString.Invariant($" You can replace its steps in your code with Succeeds({Active}).")
        : Fills == 0 ? ""
        : Oldest < Active
            ? $" Keep the previous class: {string.Join(", ", WithOlderData)} may still have its data."
        : Active == 1 ? ""
        : coversAll ? " No member needs an earlier class, so you can delete it."
        : " This shard needs no earlier class, but keep it until no other shard does.")
        + (Waiting is null ? "" : $" Until its migration has switched, requests for {Waiting} are refused.");

    /// <summary>A client of version 0.8.0 adds some bytes when it waits for a dry run.</summary>
    internal static bool IsQuery(ReadOnlyMemory<byte> query) => query.Span is [Mark, ..];

    /// <summary>Returns null for the answer of a leader whose library has no successors.</summary>
    internal static RaftVersions? Read(ReadOnlyMemory<byte> answer)
    {
        if (answer.Span is not [Mark, ..])
            return null;
        var from = new CompactReader(answer[1..]);
        var read = new RaftVersions(Version(), Version(), Version(), Nodes(), Nodes());
        if (!from.Complete)
            read = read with { Usable = Version(), Used = Version() };
        if (!from.Complete)
            read = read with { Fills = Version(), StepsHash = from.Number() };
        if (!from.Complete)
            read = read with
            {
                HasReplacedSteps = from.Flag(),
                Waiting = from.Text() is { Length: > 0 } names ? names : null,
                Copy = from.Flag() ? CopyReport.Read(ref from) : CopyReport.None,
            };
        return from.Broken ? null : read;

        int Version() => (int)Math.Min(from.Number(), ActivationRequest.MaxVersion);

        NodeId[] Nodes() => [.. from.Text().Split(',').Where(NodeId.IsValid).Select(name => new NodeId(name))];
    }

    internal ReadOnlyMemory<byte> Write()
    {
        var to = new CompactWriter().Byte(Mark).Number(Active).Number(Newest).Number(Oldest)
            .Text(string.Join(',', NotUpgraded)).Text(string.Join(',', WithOlderData)).Number(Usable).Number(Used);
        if (Fills is { } running)
            Copy.WriteTo(to.Number(running).Number(StepsHash).Flag(HasReplacedSteps).Text(Waiting ?? "").Flag(true));
        return to.Written;
    }
}
