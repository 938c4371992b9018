using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Runtime.Threads;

/// <summary>The threads that the groups of a process share, and what a stopped group leaves behind.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class GroupThreadsSpecs
{
    [Fact]
    public async Task Groups_that_block_take_no_thread_of_the_pool_and_another_group_goes_on()
    {
        await using var hosts = new GroupHosts();
        var release = new TaskCompletionSource();
        var usesPool = Enumerable.Range(0, 40)
            .Select(_ => new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)).ToList();
        var blocked = usesPool.Select((entered, i) => Write(hosts[0].Start($"slow-{i}", () => new Ballast(() =>
        {
            entered.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            release.Task.Wait(MaxWait);
        })).Client)).ToList();
        Assert.DoesNotContain(true, await Task.WhenAll(usesPool.Select(one => one.Task)).WaitAsync(MaxWait));

        await Write(hosts[0].Start("healthy", Ballast.Create).Client);

        Assert.DoesNotContain(blocked, write => write.IsCompleted);
        release.SetResult();
        await Task.WhenAll(blocked);
    }

    [Fact]
    public async Task The_journal_does_not_wait_for_the_thread_of_a_node_that_blocks_just_after_its_write()
    {
        await using var hosts = new GroupHosts();
        var machine = new BlocksDuringWrite();
        var (slow, healthy) = (hosts[0].Start("slow", () => machine), hosts[0].Start("healthy", Ballast.Create));
        await Task.WhenAll(Write(slow.Client), Write(healthy.Client));
        slow.Node.Tell(BlocksDuringWrite.Read, ActorRefs.Nobody);
        await machine.Blocked.Task.WaitAsync(MaxWait);

        var written = await Record.ExceptionAsync(() => Write(healthy.Client));

        machine.Release.SetResult();
        Assert.Null(written);
    }

    [Fact]
    public async Task Queries_in_the_background_use_their_threads_again()
    {
        await using var hosts = new GroupHosts();
        var threads = new ConcurrentBag<Thread>();
        var group = hosts[0].Start("g", () => new Ballast(queries: () => threads.Add(Thread.CurrentThread)));

        for (var i = 0; i < 300; i++)
            await Read(group.Client);

        Assert.InRange(threads.Distinct().Count(), 1, 60);      // other specs use these threads too
        Assert.All(threads, thread => Assert.Equal("raft-background", thread.Name));
    }

    [Theory]
    [InlineData("", "raft.group-dispatcher")]
    [InlineData("raft.use-dispatcher = mine", "mine")]
    [InlineData("akka.actor.deployment.\"/raft-g/node\".dispatcher = mine", "mine")]
    [InlineData("akka.actor.default-dispatcher.executor = task-executor", "akka.actor.default-dispatcher")]
    public async Task A_dispatcher_that_the_application_has_chosen_runs_the_node(string hocon, string expected)
    {
        await using var hosts = new GroupHosts(hocon: $"mine.type = Dispatcher\n{hocon}");
        string? used = null;

        await Write(hosts[0].Start("g", () => new Ballast(
            () => used = Akka.Actor.Internal.InternalCurrentActorCellKeeper.Current!.Dispatcher.Id)).Client);

        Assert.Equal(expected, used);
    }

    [Fact]
    public async Task An_unknown_dispatcher_is_refused()
    {
        await using var hosts = new GroupHosts(hocon: "raft.use-dispatcher = mine");

        Assert.Equal(
            "raft.use-dispatcher", Assert.Throws<RaftConfigException>(() => hosts[0].Start("g", Ballast.Create)).Key);
    }

    [Theory]
    [InlineData("auto", false)]
    [InlineData("akka.actor.default-dispatcher", true)]
    public async Task A_node_that_starts_again_gets_the_messages_for_its_former_actor(string on, bool isDeadLetter)
    {
        await using var hosts = new GroupHosts(others: 1, hocon: $"raft.use-dispatcher = {on}");
        var (system, first) = ((ExtendedActorSystem)hosts.Systems[0], hosts[0].Start("g", Ballast.Create));
        await Write(first.Client);
        var former = system.Provider.ResolveActorRef(first.Node.Path / "node");
        await first.Stop();
        await Write(hosts[0].Start("g", Ballast.Create).Client);
        using Inbox caller = Inbox.Create(hosts.Systems[1]), letters = Inbox.Create(system);
        system.EventStream.Subscribe(letters.Receiver, typeof(DeadLetter));

        former.Tell(GetStatus.Instance, system.Provider.ResolveActorRef(
            caller.Receiver.Path.ToStringWithAddress(hosts.AddressOf(1))));
        letters.Receiver.Tell("end");

        Assert.IsType<NodeStatus>(await caller.ReceiveAsync(MaxWait));
        Assert.Equal(isDeadLetter, await letters.ReceiveAsync(MaxWait) is DeadLetter { Message: GetStatus });
    }

    [Fact]
    public async Task A_stopped_group_lets_go_of_its_state_machine()
    {
        await using var hosts = new GroupHosts();
        var (group, machine) = StartWithOneMachine(hosts[0]);
        await Write(group.Client);

        await group.Stop();

        // The thread that has stopped the node may still be in its last method.
        await Wait.Until("the state machine is collected", IsCollected, limit: MaxWait);
        GC.KeepAlive(group);

        bool IsCollected()
        {
            GC.Collect();
            return !machine.IsAlive;
        }
    }

    [Fact]
    public async Task A_destroyed_group_leaves_nothing_in_memory_and_the_call_can_be_repeated()
    {
        await using var hosts = new GroupHosts();
        var section = hosts.Systems[0].Settings.Config.GetConfig("raft");
        var settings = RaftSettings.Create(section) with { Node = new NodeId("other") };
        List<WeakReference> nodes = [];
        for (var n = 0; n < 8; n++)
            nodes.Add(await StartAndDestroy($"g{n}"));

        // A shared actor may still refer to the last node that it has served, but a leak keeps all. Akka's scheduler
        // keeps a cancelled timer for some seconds.
        await Wait.Until("half of the nodes are collected", AreCollected, limit: MaxWait);
        Assert.True(await hosts[0].Destroy("g0"));

        async Task<WeakReference> StartAndDestroy(string name)
        {
            var group = hosts[0].Start(name, settings, Ballast.Create);
            await group.Link.Started.WaitAsync(MaxWait);
            await group.Stop();
            Assert.True(await hosts[0].Destroy(name));
            return new WeakReference(group.Link);
        }

        bool AreCollected()
        {
            GC.Collect();
            return nodes.Count(node => node.IsAlive) <= nodes.Count / 2;
        }
    }

    private static (RaftGroup, WeakReference) StartWithOneMachine(RaftGroupsExtension groups)
    {
        var machine = new Ballast();
        return (groups.Start("g", () => machine), new WeakReference(machine));
    }

    /// <summary>Its first two queries put a third one right behind the flush of a batch, and that one blocks.</summary>
    private sealed class BlocksDuringWrite : IStateMachine
    {
        public static readonly ClientRead Read = new(new byte[1], ReadConsistency.Stale);

        private int _queries;

        public TaskCompletionSource Blocked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Release { get; } = new();

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            var node = Akka.Actor.Internal.InternalCurrentActorCellKeeper.Current!.Self;
            if (++_queries == 1)
                node.Tell(new ClientCommand(new byte[1]), ActorRefs.Nobody);
            if (_queries < 3)
                node.Tell(Read, ActorRefs.Nobody);
            else if (Blocked.TrySetResult())
                Release.Task.Wait(2 * MaxWait);
            return default;
        }

        public IMachineImage Capture() => new Ballast().Capture();

        public void Restore(Stream image) => image.CopyTo(Stream.Null);
    }
}
