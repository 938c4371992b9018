using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Host;
using Shop.Mutable;

namespace Raft.Specs.Embedding.Typed;

/// <summary>What needs Akka.Remote or a second thread: remote senders, and queries in the background.</summary>
public sealed class RealThreadSpecs : IDisposable
{
    private const string Secret = "raft.secret.text = 0123456789abcdef";

    private static readonly TimeSpan MaxWait = Library.Groups.GroupHosts.MaxWait;

    private readonly List<ActorSystem> _systems = [];

    public void Dispose() => _systems.ForEach(system => system.Dispose());

    [Fact]
    public async Task A_remote_actor_asks_the_group()
    {
        var group = RaftGroups.Get(Start()).Start("bank", () => new Bank());
        var bank = Start().ActorSelection(group.Node.Path.ToStringWithAddress(AddressOf(group)));

        var written = await bank.Ask<TypedAnswer<Balance>>(new Deposit("ana", 4), MaxWait);
        var read = await bank.Ask<TypedReadAnswer<Balance>>(new BalanceOf("ana"), MaxWait);

        Assert.Equal((true, 4, new Deposit("ana", 4)), (written.IsCommitted, written.Value!.Amount, written.Request));
        Assert.InRange(
            ((CommandAnswer.Committed)written.Outcome).Index, 1, ((ReadAnswer.Value)read.Outcome).AppliedIndex);
        Assert.Equal(new Balance(4), read.Value);
    }

    [Fact]
    public async Task A_later_member_that_arrives_as_zero_from_a_remote_actor_is_refused()
    {
        var group = RaftGroups.Get(Start()).Start("sum", () => new Sum<Times>(one => one.Factor));
        var sum = Start().ActorSelection(group.Node.Path.ToStringWithAddress(AddressOf(group)));

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => sum.Ask<TypedAnswer<long>>(new Times(0), MaxWait));

        Assert.StartsWith("Factor is zero", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await sum.Ask<TypedAnswer<long>>(new Times(2), MaxWait)).Value);
    }

    [Fact]
    public async Task With_a_secret_a_remote_actor_needs_the_proxy()
    {
        var group = RaftGroups.Get(Start(Secret)).Start("bank", () => new Bank());
        var system = Start(Secret);
        var client = RaftClient.Connect(system, "bank", AddressOf(group));
        var proxy = system.ActorOf(new TypedClient<Deposit, BalanceOf, Balance>(client, system).ProxyProps(MaxWait));
        var direct = system.ActorSelection(group.Node.Path.ToStringWithAddress(AddressOf(group)));

        var refused = await Assert.ThrowsAnyAsync<Exception>(
            () => direct.Ask<TypedAnswer<Balance>>(new Deposit("ana", 1), MaxWait));

        Assert.Contains("raft.secret", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new Balance(4), (await proxy.Ask<TypedAnswer<Balance>>(new Deposit("ana", 4), MaxWait)).Value);
    }

    [Fact]
    public async Task A_query_in_the_background_does_not_delay_a_write_and_sees_its_own_state()
    {
        using SemaphoreSlim begun = new(0), mayEnd = new(0);
        var client = new TypedClient<Go, string, int>(
            RaftGroups.Get(Start()).Start("slow", () => new Slow(begun, mayEnd)));
        var report = client.Read("report", ReadConsistency.Linearizable, MaxWait);
        Assert.True(await begun.WaitAsync(MaxWait));

        Assert.Equal(1, (await client.Execute(new Go(), MaxWait)).Value);
        mayEnd.Release(100);                    // the client sends a late query again

        Assert.Equal(0, (await report).Value);
    }

    private static Address AddressOf(RaftGroup group) => ((ExtendedActorSystem)group.System).Provider.DefaultAddress;

    private ActorSystem Start(string more = "")
    {
        var port = FreePort.Next();
        _systems.Add(ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            raft { node = a, members.a = "127.0.0.1:{{port}}", ask-timeout = 60s }
            raft.journal-plugin = akka.persistence.journal.inmem
            raft.snapshot-plugin = akka.persistence.snapshot-store.inmem
            {{more}}
            """).WithFallback(RaftSettings.DefaultConfig())));
        return _systems[^1];
    }

    [RaftType("times")]
    private sealed record Times([Since(2)] long Factor = 1);

    private sealed class Slow(SemaphoreSlim begun, SemaphoreSlim mayEnd) : TypedMachine<Go, string, int, int>
    {
        private int _count;

        protected override int Apply(CommandContext context, Go command) => ++_count;

        protected override int Query(string query) => -1;

        protected override Func<int> QueryInBackground(string query)
        {
            var view = _count;
            return () =>
            {
                begun.Release();
                return mayEnd.Wait(MaxWait) ? view : -1;
            };
        }

        protected override int Capture() => _count;

        protected override void Restore(int state) => _count = state;
    }
}
