using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The commands and queries of a RaftMachine. A bad one fails alone.</summary>
public sealed class CommandSpecs
{
    [Fact]
    public void The_client_the_actor_and_a_proxy_have_the_declared_replies()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        var node = cluster.Follower();
        var proxy = node.System.ActorOf(node.Client().ProxyProps());

        Assert.Equal(1, cluster.Wait(node.Client().Send(new Write("a"))));
        Assert.Equal(2, cluster.Wait(node.Group().Node.Ask<TypedAnswer<int>>(new Write("b"))).Value);
        Assert.Equal("a b", cluster.Wait(proxy.Ask<TypedReadAnswer<string>>(new Texts())).Value);
        Assert.Null(cluster.Wait(node.Client().Read(new Find("c"))));
        Assert.Empty(cluster.Log);
    }

    [Fact]
    public void A_null_is_refused_before_the_log()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        cluster.Pass(5);
        var before = cluster.LastIndex();

        var refused = Assert.Throws<RaftRequestException>(() => cluster.Send(new Write(null!)));

        Assert.Contains("Write.Text is null", refused.Message);
        Assert.Equal((false, before), (refused.MayBeApplied, cluster.LastIndex()));
    }

    [Fact]
    public void A_command_without_a_handler_and_damaged_bytes_fail()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        var client = cluster.Follower().Group().Client;

        var failed = Assert.Throws<CommandFailedException>(() => cluster.Send(new Shop.Deposit("ana", 1)));

        Assert.Contains("no handler for the command 'deposit'", failed.Message);
        for (byte first = 0; first < 8; first++)
            Assert.IsType<CommandAnswer.Failed>(cluster.Wait(client.Execute(new[] { first }, DiaryCluster.Limit)));
        Assert.Equal("", cluster.Agreed());
    }

    [Fact]
    public void A_failed_command_stays_failed_after_an_upgrade_also_on_a_node_that_was_down()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(Buggy));
        var down = cluster.Follower();
        cluster.Crash(down);
        var failed = Assert.Throws<CommandFailedException>(() => cluster.Send(new Write("bad")));

        foreach (var node in cluster.Nodes.OrderBy(node => node != down))
        {
            cluster.Restart(node, next => next.Start("diary", () => new Diary()));
            cluster.Send(new Write("ok"));
            cluster.Pass(5);
        }

        Assert.Equal("the handler of 'write' threw FormatException: a bug", failed.Message);
        Assert.Equal("ok ok ok", cluster.Agreed());
        Assert.Contains("has failed and changed nothing", Assert.Single(cluster.Log));
    }

    [Fact]
    public void A_command_with_an_absurd_size_stops_no_node()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(text => _ = text.PadLeft(int.MaxValue)));

        Assert.Throws<CommandFailedException>(() => cluster.Send(new Write("a")));

        Assert.Equal("", cluster.Agreed());
    }

    [Fact]
    public void An_estimate_that_throws_stops_no_node_and_a_hash_finds_a_difference()
    {
        var made = 0;
        using var cluster = DiaryCluster.Of(() => new Careless(Math.Min(++made, 2)));

        cluster.Send(new Never("a"));
        cluster.Pass(10);

        Assert.DoesNotContain(cluster.Nodes, node => node.Group().Stopped.IsCompleted);
        Assert.Equal(3, cluster.Log.Count(line => line.Contains("EstimatedBytes throws")));
        Assert.Contains(cluster.Nodes, node => node.Group().Link.Divergence is not null);
    }

    [Fact]
    public void A_lack_of_memory_for_a_committed_command_stops_only_its_node()
    {
        TestNode? small = null;
        using var cluster = new RaftTestCluster(node => node.Start("diary", () => new Diary(
            text => _ = node == small ? throw new InsufficientMemoryException() : text)));
        small = cluster.Follower();

        Assert.Equal(1, cluster.Wait(cluster.Nodes.First(node => node != small).Client().Send(new Write("a"))));
        cluster.Pass(1);

        Assert.Equal([small], cluster.Nodes.Where(node => node.Group().Stopped.IsCompleted));
        Assert.Contains("Give this node more memory", small.Group().Stopped.Exception!.Message);
    }

    [Fact]
    public void A_full_state_refuses_only_what_lets_it_grow()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(), hocon: "raft.max-state-size = 100B");
        cluster.Send(new Write("a"));

        var full = Assert.Throws<RaftRequestException>(() => cluster.Send(new Write("b")));
        cluster.Send(new Later("timer", 1));
        cluster.Pass(2);

        Assert.IsType<CommandAnswer.StateFull>(full.Outcome);
        Assert.Equal("a timer", cluster.Agreed());
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Failures_and_timers_agree_after_every_fault()
    {
        var fired = 0;

        RaftSimulation.Run(
            () => new Diary(text => _ = text == "0" ? throw new CommandFailedException("no") : text),
            random => random.Next(3) switch
            {
                0 => new Later($"{random.Next(5)}", random.NextDouble() / 10),
                1 => new Post("letter"),
                _ => new Write($"{random.Next(4)}"),
            },
            _ => new Texts(),
            texts =>
            {
                Assert.DoesNotContain("0", texts);
                Interlocked.Add(ref fired, texts is [.., "4"] ? 1 : 0);     // only a timer writes it
            },
            seeds: 30);

        Assert.NotEqual(0, fired);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_TypedMachine_moves_to_a_RaftMachine_node_by_node() => RaftSimulation.Upgrade(
        () => new OldBank(), random => new Shop.Mutable.Deposit($"{random.Next(5)}", random.Next(4)),
        () => new NewBank(),
        random => random.Next(3) == 0 ? new Promise("ana") : new Shop.Deposit($"{random.Next(5)}", random.Next(4)),
        seeds: 3);

    [Fact]
    public void A_TypedMachine_stops_instead_of_rejecting_what_a_RaftMachine_has_accepted()
    {
        IStateMachine old = new OldBank();
        var command = new NewBank().Core.Handlers.WriteCommand(new Shop.Deposit("ana", -1));

        Assert.Throws<CommandFailedException>(() => old.Apply(new(1, 1), command));
        Assert.Throws<InvalidDataException>(() => old.Apply(new(2, 1), TypedBytes.Succeeded(command)));
    }

    private static long Checked(long amount) => amount > 0 ? amount : throw new CommandFailedException("no amount");

    [RaftType("promise", Version = 2)]
    private sealed record Promise(string Account) : IRaftCommand;

    private sealed class Careless : RaftMachine<int>, IHashedState
    {
        public Careless(int own) : base(0) => Command((Never _) => State = own);

        public ulong StateHash => (ulong)State;

        protected override long? EstimatedBytes => State == 0 ? 0 : throw new FormatException();
    }

    private sealed class OldBank : TypedMachine<Shop.Mutable.Deposit, string, long, Dictionary<string, long>>
    {
        private Dictionary<string, long> _all = [];

        protected override long Apply(CommandContext context, Shop.Mutable.Deposit command) =>
            _all[command.Account] = Query(command.Account) + Checked(command.Amount);

        protected override long Query(string query) => _all.GetValueOrDefault(query);

        protected override Dictionary<string, long> Capture() => new(_all);

        protected override void Restore(Dictionary<string, long> state) => _all = state;
    }

    private sealed class NewBank : RaftMachine<RaftMap<string, long>>
    {
        public NewBank() : base([])
        {
            Command((Shop.Deposit one) =>
            {
                State = State.SetItem(one.Account, State.GetValueOrDefault(one.Account) + Checked(one.Amount));
                return State[one.Account];
            });
            Command((Promise one) => StartTimer("pay", TimeSpan.FromSeconds(1), new Shop.Deposit(one.Account, 1)));
        }
    }
}
