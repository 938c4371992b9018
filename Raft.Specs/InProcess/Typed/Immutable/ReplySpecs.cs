using System.Text.Json.Serialization;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The types of replies, and how they and the state can change.</summary>
public sealed class ReplySpecs
{
    [Fact]
    public void A_reply_can_have_lists_arrays_bytes_and_nullable_structs()
    {
        using var cluster = DiaryCluster.Of(() => new Board());
        cluster.Send(new Submit(new Job("a", new Worker("w"), [1, 2])));
        var client = cluster.Follower().Group().Client.For<Board>();

        Assert.Equal([new Job("a", new Worker("w"), [1, 2])], cluster.Wait(client.Read(new All())));
        Assert.Equal(new Worker("w"), cluster.Wait(client.Read(new Owner())));
        Assert.Equal([1, 2], cluster.Wait(client.Read(new Contents())).Bodies.Single());
    }

    [Fact]
    public void An_old_client_ignores_a_new_property_of_a_reply_but_the_leader_not_of_a_command()
    {
        using var cluster = DiaryCluster.Of(() => new Board());
        cluster.Send(new Submit(new Job("a", null, [], Priority: 5)));
        var client = cluster.Follower().Group().Client.For<Board>();

        Assert.Equal([new OldJob("a")], cluster.Wait(client.Read(new OldAll())));
        Assert.Equal(new OldJob("a"), cluster.Send(new OldClaim()));
        Assert.IsType<CommandAnswer.Failed>(cluster.Wait(client.TrySend(new WiderClaim(1))).Outcome);
    }

    [Fact]
    public void An_old_client_of_a_TypedMachine_does_too()
    {
        var bytes = TypedBytes.ForJson(null);
        var reply = bytes.WriteAnswer(new Job("a", null, []), typeof(Job), asJson: true);

        Assert.Equal(new OldJob("a"), TypedAnswer<OldJob>.Of(new CommandAnswer.Committed(1, 1, reply), bytes).Value);
        Assert.Null(bytes.ReadStored(reply, typeof(OldJob)).Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_seed_of_the_upgrade_simulation_finds_a_property_of_the_state_without_its_mark(int seed) =>
        Assert.Matches("old version stops.*'Priority'", Assert.Throws<RaftSimulationException>(
            () => Upgrade(() => new Last<Unmarked>(new("a")), seed)).Message);

    [Fact]
    public void The_upgrade_simulation_accepts_it_with_the_mark() => Upgrade(() => new Last<Marked>(new("a")), 1);

    private static void Upgrade(Func<RaftMachine> next, int seed) => RaftSimulation.Upgrade(
        () => new Last<OldJob>(new("a")), _ => new Touch(), next, _ => new Touch(), seeds: 1, firstSeed: seed);

    private readonly record struct Worker(string Name);
    private sealed record Job(string Id, Worker? Worker, RaftBytes Body, [Since(2)] int Priority = 0);
    private sealed record Export(byte[][] Bodies);
    private sealed record Unmarked(string Id, int Priority = 0);
    private sealed record Marked(string Id, [Since(2)] int Priority = 0);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)] private sealed record OldJob(string Id);

    [RaftType("submit")] private sealed record Submit(Job Job) : IRaftCommand;
    [RaftType("touch")] private sealed record Touch : IRaftCommand;
    [RaftType("claim")] private sealed record Claim : IRaftCommand<Job>;
    [RaftType("claim")] private sealed record OldClaim : IRaftCommand<OldJob>;
    [RaftType("claim")] private sealed record WiderClaim(int Count) : IRaftCommand<Job>;
    [RaftType("all")] private sealed record All : IRaftQuery<IReadOnlyList<Job>>;
    [RaftType("all")] private sealed record OldAll : IRaftQuery<IReadOnlyList<OldJob>>;
    [RaftType("owner")] private sealed record Owner : IRaftQuery<Worker?>;
    [RaftType("contents")] private sealed record Contents : IRaftQuery<Export>;

    private sealed class Board : RaftMachine<RaftList<Job>>
    {
        public Board() : base([])
        {
            Command((Submit submit) => { State = State.Add(submit.Job); });
            Command((Claim _) => State[0]);
            Query(IReadOnlyList<Job> (All _) => State);
            Query((Owner _) => State[0].Worker);
            Query((Contents _) => new Export([.. State.Select(job => job.Body.ToArray())]));
        }
    }

    private sealed class Last<T> : RaftMachine<RaftList<T>>
    {
        public Last(T item) : base([]) => Command((Touch _) => { State = [item]; });
    }
}
