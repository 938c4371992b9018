using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// Passes on what a node's turns mean for its process: the behaviour of its actor, the facts of its
/// <see cref="NodeLink"/>, the change feeds, the effects, and the events of the actor system.
/// </summary>
/// <param name="setup">The node's dependencies.</param>
/// <param name="actor">The node's actor.</param>
/// <param name="enter">Called when the role changes.</param>
internal sealed class NodePublisher(NodeSetup setup, IActorContext actor, Action<Role> enter)
{
    /// <summary>How old the status for health checks may be, unless something has changed that they show.</summary>
    private static readonly TimeSpan StatusInterval = TimeSpan.FromMilliseconds(250);

    private readonly EventStream _events = actor.System.EventStream;
    private readonly GroupEvents _groupEvents = GroupEvents.Of(actor.System);
    private readonly NodeLink _link = setup.Link;
    private MachinePublisher? _machine;
    private NodeDriver _driver = null!;
    private (NodeRole, bool, long, NodeId?, bool, bool)? _published;
    private ClusterConfiguration? _members;
    private TimeSpan _statusDueAt;
    private Serving _shown;

    public void Started(NodeDriver driver)
    {
        _driver = driver;
        if (driver.Abilities.PendingWork is Machines.AppliedPendingWork machine)
            (_machine ??= new MachinePublisher(driver, machine, _link, actor, setup)).Update();
        enter(driver.Role);
        Publish();
        ShowStatus();
        _link.Divergence = null;
        _link.Changes.Replaced();
        _link.HasStarted();
    }

    public void Applied(LogEntry entry, CommandAnswer answer)
    {
        if (entry.Kind != EntryKind.Command || _driver.Comparison.Divergence is { StopsServing: true })
            return;
        // A command that was sent again has the answer of its first entry.
        if (answer is CommandAnswer.Committed done && done.Index == _driver.Applier.Position)
        {
            if (_machine is null)
                _link.Changes.Applied(entry.Payload, done);
            else
                _machine.Applied(done);
        }
        else if (answer is CommandAnswer.Failed failed)
            _machine?.Failed(entry, failed);
    }

    public void Ends(Turn turn)
    {
        if (turn.ChangesRole)
            enter(turn.Role);
        if (setup.WasAdded is { } added && turn.Role.Replica.Founding.IsBeingAdded)
            added();
        Publish();
        _machine?.Update();
    }

    public void Saved(bool isInstalled)
    {
        if (isInstalled)
            _link.Changes.Replaced();
        else
            _link.Health.SnapshotProblem = null;
    }

    public void CannotRestore(string problem) => _link.Health.SnapshotProblem = problem;

    public void Compared(Divergence? divergence)
    {
        var before = _link.Divergence;
        _link.Divergence = divergence;
        _statusDueAt = TimeSpan.MinValue;
        if (before is { StopsServing: true } && divergence is not { StopsServing: true })
            _link.Changes.Replaced();           // the subscribers have missed commands
    }

    /// <summary>The node stops or is suspended.</summary>
    public void End()
    {
        _machine?.End();
        _link.HasEnded();
    }

    public void ShowStatus()
    {
        var delay = _driver.Role.Replica.LoadScaling.HeartbeatDelay(setup.Settings.Consensus);
        (_shown, _statusDueAt) = (_driver.Serving, _driver.Now + StatusInterval + delay);
        var status = NodeReport.Status(_driver);
        _link.Health.Show(status);
        if (_link.Location is not null)
            _link.Health.Facts = ReplicaFacts.Of(_driver, status);
        if (_shown.IsReady)
            (_link.Health.ServedBy, _link.Health.HasCaughtUp) = (null, true);
    }

    private void LogHold(bool isOn)
    {
        if (isOn)
            actor.System.Log.Warning(
                "Group {0} is on hold, and runs no timer, effect, job, leader service or scheduled backup. Unless this "
                + "is a drill, release it with raft hold --release", setup.Group);
        else
            actor.System.Log.Info("Group {0} is released from its hold", setup.Group);
    }

    private void Publish()
    {
        var replica = _driver.Role.Replica;
        var hasNewMembers = !ReferenceEquals(_members, replica.Ledger.Configuration);
        if (hasNewMembers || _shown != _driver.Serving || _driver.Now >= _statusDueAt)
            ShowStatus();
        _link.Serving = _driver.Serving;
        _link.LastTerm = replica.Ledger.Log.LastTerm;
        _link.LastIndex = replica.Ledger.Log.LastIndex;
        if (_link.History is not { Epoch: not null })
            _link.History = replica.Ledger.History is { } own ? new(own.Id, replica.Ledger.DataEpoch)
                : replica.Founding is { KnowsHistory: true, HeardHistory: not 0 and var heard } ? new(heard, null)
                : null;
        var wasOnHold = _link.Role.IsOnHold;
        if (hasNewMembers)
        {
            _link.Members = _members = replica.Ledger.Configuration;
            if (_link.Role.ShowHold(_members.IsOnHold))
                LogHold(_members.IsOnHold);
            _events.Publish(new ConfigurationChanged(setup.Group, replica.Self, _members));
        }

        // Most turns change none of these, and then there is no event.
        var (role, term, leader) = (_driver.Role.Kind, replica.Ledger.Term, replica.Leader);
        var isPreVote = _driver.Role is Candidate { IsPreVote: true };
        var isMember = replica.Ledger.Configuration.IsMember(replica.Self);
        var now = (role, isPreVote, term, leader, replica.IsElectionPlanned, isMember);
        if (now == _published)
        {
            if (wasOnHold != _link.Role.IsOnHold)
                _groupEvents.Publish(_link.Role.Now!);      // the hold starts and stops the work of subscribers
            return;
        }

        _published = now;
        var changed = new LeadershipChanged(setup.Group, replica.Self, role, term, leader)
        {
            IsPreVote = isPreVote,
            IsPlanned = replica.IsElectionPlanned,
            IsMember = isMember,
        };
        _link.Role.Show(changed);
        _groupEvents.Publish(changed);
        _events.Publish(changed);
    }
}
