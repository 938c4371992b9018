using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Shop.Mutable;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>What needs Akka.Remote or a second thread: remote senders, and queries in the background.</summary>
public sealed class RealThreadSpecs
{
    private const string Secret = "raft.secret.text = 0123456789abcdef";

    private static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    [Fact]
    public async Task A_remote_actor_asks_a_proxy_that_the_application_offers()
    {
        await using var hosts = Start();
        var group = hosts[0].Start("bank", () => new Bank());
        var proxy = group.System.ActorOf(new TypedClient<Deposit, BalanceOf, Balance>(group).ProxyProps(MaxWait));
        var bank = hosts.Systems[1].ActorSelection(proxy.Path.ToStringWithAddress(hosts.AddressOf(0)));

        var written = await bank.Ask<TypedAnswer<Balance>>(new Deposit("ana", 4), MaxWait);
        var read = await bank.Ask<TypedReadAnswer<Balance>>(new BalanceOf("ana"), MaxWait);

        Assert.Equal((true, 4, new Deposit("ana", 4)), (written.IsCommitted, written.Value!.Amount, written.Request));
        Assert.InRange(
            ((CommandAnswer.Committed)written.Outcome).Index, 1, ((ReadAnswer.Value)read.Outcome).AppliedIndex);
        Assert.Equal(new Balance(4), read.Value);
    }

    [Fact]
    public async Task A_command_that_a_remote_actor_sends_straight_to_a_node_is_refused()
    {
        await using var hosts = Start();
        var group = hosts[0].Start("sum", () => new Sum<Times>(one => one.Factor));
        var sum = hosts.Systems[1].ActorSelection(group.Node.Path.ToStringWithAddress(hosts.AddressOf(0)));

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => sum.Ask<TypedAnswer<long>>(new Times(2), MaxWait));

        Assert.Contains("ProxyProps", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await group.Node.Ask<TypedAnswer<long>>(new Times(2), MaxWait)).Value);
    }

    [Fact]
    public async Task With_a_secret_a_remote_actor_needs_the_proxy()
    {
        await using var hosts = Start(Secret);
        var group = hosts[0].Start("bank", () => new Bank());
        var system = hosts.Systems[1];
        var client = RaftClient.Connect(system, "bank", hosts.AddressOf(0));
        var proxy = system.ActorOf(new TypedClient<Deposit, BalanceOf, Balance>(client, system).ProxyProps(MaxWait));
        var direct = system.ActorSelection(group.Node.Path.ToStringWithAddress(hosts.AddressOf(0)));

        var refused = await Assert.ThrowsAnyAsync<Exception>(
            () => direct.Ask<TypedAnswer<Balance>>(new Deposit("ana", 1), MaxWait));

        Assert.Contains("raft.secret", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new Balance(4), (await proxy.Ask<TypedAnswer<Balance>>(new Deposit("ana", 4), MaxWait)).Value);
    }

    [Fact]
    public async Task A_query_in_the_background_does_not_delay_a_write_and_sees_its_own_state()
    {
        using SemaphoreSlim begun = new(0), mayEnd = new(0);
        await using var hosts = Start();
        var client = new TypedClient<Go, string, int>(hosts[0].Start("slow", () => new Slow(begun, mayEnd)));
        var report = client.Read("report", ReadConsistency.Linearizable, MaxWait);
        Assert.True(await begun.WaitAsync(MaxWait));

        Assert.Equal(1, (await client.Execute(new Go(), MaxWait)).Value);
        mayEnd.Release(100);                    // the client sends a late query again

        Assert.Equal(0, (await report).Value);
    }

    /// <summary>Starts the host of a node, and a second one for the remote senders.</summary>
    private static GroupHosts Start(string more = "") => new(1, others: 1, $"raft.ask-timeout = 60s\n{more}");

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

        protected override Slow CreateEmpty() => new(begun, mayEnd);

        protected override int Capture() => _count;

        protected override void Restore(int state) => _count = state;
    }
}
