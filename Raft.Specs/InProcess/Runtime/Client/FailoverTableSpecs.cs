using Akka.Actor;
using Akka.Coordination;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Hosting;
using Raft.Actors.Leases;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Persistence;
using Raft.Specs.InProcess.Persistence;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Testing;
using Raft.Testing.VirtualTime;
using Shop;
using Mutable = Shop.Mutable;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>
/// Each way from a process to its group, with each fault of that process's own node, in virtual time. A new kind of
/// client needs a row here.
/// </summary>
public sealed class FailoverTableSpecs : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly Dictionary<TestNode, RaftShards> _shards = [];
    private RaftTestCluster _cluster = null!;

    public enum Way
    {
        InjectedClient,
        TypedClient,
        GroupActor,
        Proxy,
        Collections,
        Shards,
        ShardRouter,
        Journal,
    }

    public enum Fault
    {
        Stopped,
        Removed,
        OutOfDisk,
        CutOff,
        CutOffFromTheLeader,
    }

    /// <summary>Each fault of a follower, and outside the quick run of a leader too.</summary>
    public static TheoryData<Fault, bool> Faults => Table(new TheoryData<Fault, bool>(), (rows, fault, leads) =>
        rows.Add(fault, leads));

    /// <summary>The group's actor stops with its node, so it has only the faults that leave the node running.</summary>
    public static TheoryData<Way, Fault, bool> WaysAndFaults => Table(
        new TheoryData<Way, Fault, bool>(), (rows, fault, leads) => Enum.GetValues<Way>()
            .Where(way => way != Way.GroupActor || fault is not (Fault.Stopped or Fault.OutOfDisk)).ToList()
            .ForEach(way => rows.Add(way, fault, leads)));

    public void Dispose() => _cluster?.Dispose();

    [Theory]
    [MemberData(nameof(WaysAndFaults))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Each_write_is_applied_once_and_succeeds_while_a_majority_is_in_reach(Way way, Fault fault, bool leads)
    {
        _cluster = new(node => Start(way, node), hocon: way == Way.Journal ? RaftPersistence.Hocon : "");
        var (own, other) = Roles(leads);
        var counter = Connect(way, own);
        Assert.True(Run(counter.Add));

        // The router's request ends with its node, so the write that meets the full disk must be the open one.
        var isFaultFirst = way == Way.ShardRouter && fault == Fault.OutOfDisk;
        if (isFaultFirst)
            Inject(fault, own, other);
        var open = _cluster.Start(counter.Add);
        if (!isFaultFirst)
            Inject(fault, own, other);
        var isOpenAcknowledged = _cluster.Wait(open);
        if (fault == Fault.CutOff)
        {
            Assert.False(isOpenAcknowledged);
            _cluster.Heal();
            counter = Connect(way, own);        // a persistent actor has stopped
        }
        else if (way == Way.ShardRouter)
            _cluster.Pass(5);                   // until the node has stopped, requests go to its actor and end with it
        else
            Assert.True(isOpenAcknowledged);
        for (var i = 0; i < 3; i++)
        {
            Assert.True(Run(counter.Add));
            _cluster.Pass(2);
        }

        var count = Run(Connect(way, other).Count);
        Assert.InRange(count, isOpenAcknowledged ? 5 : 4, 5);
        Assert.Equal(count, Run(Connect(way, own).Count));
        Assert.Equal(fault != Fault.CutOff, own.Group().Own.CannotServe);
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(Faults))]
    public void A_lease_never_has_two_holders_and_moves_only_if_its_holder_is_cut_off(Fault fault, bool leads)
    {
        _cluster = new(node => node.Start("leases", () => new ContainerMachine()));
        var (own, other) = Roles(leads);
        var (holder, rival) = (LeaseOf(own), LeaseOf(other));
        Assert.True(Run(holder.Acquire));

        Inject(fault, own, other);
        Task attempt = Task.CompletedTask;
        for (var step = 0; step < 450; step++)
        {
            if (step % 10 == 0 && attempt.IsCompleted)
                attempt = _cluster.Start(rival.Acquire);
            _cluster.Pass(0.1);
            Assert.False(holder.CheckLease() && rival.CheckLease());
            Assert.True(holder.CheckLease() || fault == Fault.CutOff, $"the lease is lost after {step / 10} s");
        }

        Assert.Equal(fault == Fault.CutOff, rival.CheckLease());
        if (fault == Fault.CutOff)
            return;
        Assert.True(own.Group().Own.CannotServe);
        Assert.True(Run(holder.Release));
        Assert.True(Run(rival.Acquire));
        Assert.False(Run(holder.Acquire));
        Assert.True(Run(rival.Release));
        Assert.True(Run(holder.Acquire));
    }

    private static T Table<T>(T rows, Action<T, Fault, bool> add)
    {
        foreach (var fault in Enum.GetValues<Fault>())
        {
            add(rows, fault, false);
            if (fault != Fault.CutOffFromTheLeader && SpecRun.Size(quick: false, all: true))
                add(rows, fault, true);
        }

        return rows;
    }

    private static RaftLease LeaseOf(TestNode node)
    {
        var option = new RaftLeaseOption();
        var settings = option.ToConfig().GetConfig(option.ConfigPath);
        return new RaftLease(LeaseSettings.Create(settings, "door", node.Name), node.System);
    }

    private static Counter Of(MachineClient<Bank> bank) => new(
        async () => (await bank.TrySend(new Deposit("ana", 1), default)).IsCommitted,
        () => bank.Read(new BalanceOf("ana"), default));

    private static Counter Of(IActorRef bank) => new(
        async () => (await bank.Ask<TypedAnswer<long>>(new Deposit("ana", 1))).IsCommitted,
        async () => (await bank.Ask<TypedReadAnswer<long>>(new BalanceOf("ana"))).Value);

    private static Counter Of(TypedClient<Mutable.Deposit, Mutable.BalanceOf, Mutable.Balance> bank) => new(
        async () => (await bank.Execute(new("ana", 1), Limit)).IsCommitted,
        async () => (await bank.Read(new("ana"), ReadConsistency.Linearizable, Limit)).Value!.Amount);

    private static Counter Of(ReplicatedCounter counter) =>
        new(async () => (await counter.Add(1)).IsCommitted, async () => (await counter.Get()).Value);

    private static Counter OfNotebook(IActorRef notebook) => new(
        async () => (await notebook.Ask<string>("x")).All(letter => letter == 'x'),
        async () => (await notebook.Ask<string>("?")).Length);

    private T Run<T>(Func<Task<T>> call) => _cluster.Wait(_cluster.Start(call));

    private void Start(Way way, TestNode node)
    {
        switch (way)
        {
            case Way.Journal: RaftPersistence.Get(node.System); break;
            case Way.TypedClient: node.Start("bank", () => new Mutable.Bank()); break;
            case Way.Collections: node.Start("shared", () => new ContainerMachine()); break;
            case Way.Shards or Way.ShardRouter:
                var options = new RaftGroupOptions { Section = ("raft", "") };
                var shard = new HostedGroup("bank-1", options, _ => null!, (_, _) => new Bank())
                {
                    Shard = new ShardPlace("bank", 0, 1),
                };
                shard.StartIn(node.System);
                _shards[node] = new RaftShards(node.System, [shard], _ => "ana");
                break;
            default: node.Start("bank", () => new Bank()); break;
        }
    }

    private Counter Connect(Way way, TestNode node) => Run(() => Task.FromResult(way switch
    {
        Way.InjectedClient => Of(Injected(RaftGroups.Get(node.System).RouteTo("bank"))),
        Way.TypedClient => Of(new TypedClient<Mutable.Deposit, Mutable.BalanceOf, Mutable.Balance>(node.Group())),
        Way.GroupActor => Of(node.Group().Node),
        Way.Proxy => Of(node.System.ActorOf(node.Group().Client.For<Bank>().ProxyProps())),
        Way.Collections => Of(new ReplicatedContainers(node.Group().Client, Limit).Counter("visits")),
        Way.Shards => Of(Injected(_shards[node].ToRoute())),
        Way.ShardRouter => Of(_shards[node].Router),
        _ => OfNotebook(Notebook.In(node.System, "a")),
    }));

    private static MachineClient<Bank> Injected(ClientRoute route) => new(() => Task.FromResult(route), null, null);

    /// <summary>The process whose node gets the fault, and a follower that stays healthy.</summary>
    private (TestNode Own, TestNode Other) Roles(bool leads)
    {
        _cluster.Pass(5);                       // a shard moves to the leader that it prefers
        var leader = _cluster.WaitForLeader();
        var followers = _cluster.Nodes.Except([leader]).ToList();
        return (leads ? leader : followers[0], followers[1]);
    }

    private void Inject(Fault fault, TestNode own, TestNode other)
    {
        switch (fault)
        {
            case Fault.Stopped: _ = _cluster.Start(() => own.Group().Stop()); break;
            case Fault.Removed:
                _ = _cluster.Start(() => other.Group().Client.Members.Remove(new(own.Name), Limit));
                break;
            case Fault.OutOfDisk:
                _cluster.World.Disk.Faults
                    .Next($"raft-{own.Group().Name}-{own.Name}", DiskOperation.Write, FaultKind.Fail);
                break;
            case Fault.CutOff: _cluster.Isolate(own); break;
            default: _cluster.World.Network.Cut(own.Name, $"{own.Group().Link.Role.Now!.Leader}"); break;
        }
    }

    /// <summary>A replicated number. Adding one returns whether that was acknowledged.</summary>
    private sealed record Counter(Func<Task<bool>> Add, Func<Task<long>> Count);
}
