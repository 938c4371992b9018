using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// A leader's activation of a version. The leader holds new commands back, waits until it has applied its log, and
/// converts that state. Only if this succeeds does it append the entry that raises the feature level. So the entry
/// follows exactly the state that was rehearsed, and a failure leaves no trace in the log.
/// </summary>
internal sealed class Activation(
    INodeState node, INodeThread thread, Requests requests, ISuccession machine, VersionSwitch conversion)
{
    /// <summary>The longest time for which a conversion may keep commands waiting.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    /// <summary>A client sends its order again while it waits, and each copy gets an answer.</summary>
    private const int MaxCallers = 1024;

    private Attempt? _attempt;
    private (Leader Leader, Symptom Symptom)? _failed;

    private enum Stage
    {
        Waiting,
        Converting,
        Proposed,
    }

    public bool IsInProgress => _attempt is not null;

    /// <summary>The failure of this leader's last conversion, or null.</summary>
    public Symptom? Symptom => _failed?.Leader == node.Role ? _failed?.Symptom : null;

    /// <summary>
    /// Whether the leader keeps new commands waiting. It does from the start of a real activation (not a rehearsal)
    /// until the activation's entry is applied, also in a release that lacks the class and will stop at that entry.
    /// </summary>
    public bool HoldsCommands => _attempt is { Order.IsRehearsal: false } || LogVersion > machine.Active
        || node.Ledger.Configuration.Levels.Class > machine.LevelOf(machine.Active);

    private int LogVersion => machine.VersionAt(node.Ledger.Configuration.Level);

    /// <summary>The feature level that the activation of a version writes.</summary>
    public FeatureLevel LevelOf(int version) => new(machine.LevelOf(version), FeatureLevel.Successors);

    /// <summary>
    /// Starts an activation or a rehearsal, or adds the caller to the same one if it is in progress. The caller gets
    /// its answer when that ends. Returns a signal for the role, or null.
    /// </summary>
    public Signal? Begin(ActivationRequest order, ICaller caller, Leader leader)
    {
        if (AnswerTo(order, leader) is { } answer)
        {
            requests.Answer(caller, answer);
            return null;
        }

        (_attempt ??= new Attempt(order, leader, node.Now + TimeLimit)).Callers.Add(caller);
        return ResumeCommit.Instance;           // any turn ends with the next step
    }

    /// <summary>Takes the next step of the attempt.</summary>
    public void TurnEnded()
    {
        if (_attempt is not { Order: var (version, isRehearsal) } attempt)
            return;
        if (machine.Active >= version)
            End(Done());
        else if (node.Role != attempt.Leader)
            End(LogVersion >= version
                ? new CommandAnswer.Unknown("this node lost its leadership before the activation was committed")
                : new CommandAnswer.NotCommitted("this node lost its leadership before the activation"));
        else if (LogVersion >= version)
            attempt.Stage = Stage.Proposed;     // also if an earlier leader has appended the entry
        else if (attempt.Stage == Stage.Proposed)
            End(attempt.Leader.Refuse(LevelOf(version), node.Now)
                ?? new CommandAnswer.NotCommitted("the members or the leadership are changing"));
        else if (node.Now >= attempt.Until)
            Fail(version, $"the conversion has not ended within {TimeLimit.TotalMinutes} minutes", null);
        else if (attempt.Stage == Stage.Waiting && !conversion.IsConverting && node.ActingLeader is not null
            && (isRehearsal || node.Applier.AppliedIndex == node.Ledger.Log.LastIndex))
        {
            attempt.Stage = Stage.Converting;
            conversion.Convert(version, isRehearsal: true, (keep, failure) => Converted(attempt, keep, failure));
        }
    }

    /// <summary>The answer to an order that needs no attempt or cannot have one now; otherwise null.</summary>
    private CommandAnswer? AnswerTo(ActivationRequest order, Leader leader)
    {
        var version = order.Version;
        if (version <= machine.Active)
            return Done();
        if ((!order.IsRehearsal || version > machine.Known[^1]) && leader.Refuse(LevelOf(version), node.Now) is { } old)
            return old;
        if (!machine.Known.Contains(version))
            return new CommandAnswer.Refused(
                $"no class of the state machine begins with version {version}. Its versions are "
                + string.Join(", ", machine.Known));
        if (_attempt is { } other)
            return other.Order == order && other.Callers.Count < MaxCallers
                ? null
                : new CommandAnswer.NotCommitted("another activation is in progress");
        // The memory plan counts each state twice, so there is room for both states unless its share is exceeded.
        return (node.Memory.Room <= 0 ? node.Settings.Node : node.Memory.MemberShortOf(Shortage.State)) is { } full
            ? new CommandAnswer.StateFull(
                $"{full} has no room for the old and the new state in its share of raft.memory. Give it more memory")
            : null;
    }

    private Signal Converted(Attempt attempt, Action? keep, Exception? failure)
    {
        if (attempt != _attempt)
            return ResumeCommit.Instance;
        _failed = null;
        if (failure is not null)
            Fail(attempt.Order.Version, failure.Message, failure);
        else if (attempt.Order.IsRehearsal)
            End(Done());
        else
        {
            keep!();
            attempt.Stage = Stage.Proposed;
            return new RaiseLevel(LevelOf(attempt.Order.Version));
        }

        return ResumeCommit.Instance;
    }

    private CommandAnswer.Committed Done() => new(node.Applier.Position, node.Ledger.Term, default);

    private void Fail(int version, string reason, Exception? cause)
    {
        var problem = $"cannot be activated, and version {machine.Active} goes on: {reason.TrimEnd('.')}";
        thread.Warn(
            $"Version {version} of the state machine {problem}. Correct the conversion, and give the successor a new "
            + "version number", cause);
        var sentence = $"The last conversion to version {version} has failed.";
        _failed = (_attempt!.Leader, new Symptom(ProblemCode.ConversionFails, null, sentence) { Detail = reason });
        End(new CommandAnswer.Failed(node.Applier.Position, node.Ledger.Term, $"version {version} {problem}"));
    }

    private void End(CommandAnswer answer)
    {
        (var callers, _attempt) = (_attempt!.Callers, null);
        if (LogVersion <= machine.Active)
            machine.Discard();
        callers.ForEach(caller => requests.Answer(caller, answer));
    }

    private sealed class Attempt(ActivationRequest order, Leader leader, TimeSpan until)
    {
        public ActivationRequest Order => order;

        public Leader Leader => leader;

        public TimeSpan Until => until;

        public Stage Stage { get; set; }

        public List<ICaller> Callers { get; } = [];
    }
}
