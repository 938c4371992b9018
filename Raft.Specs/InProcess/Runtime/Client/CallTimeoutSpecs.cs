using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Specs.Pure.Tables;
using Raft.Testing;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>One call can have more or less time than the others of its client.</summary>
public sealed class CallTimeoutSpecs : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2), Short = TimeSpan.FromSeconds(2);

    private readonly RaftTestCluster _cluster;
    private readonly IRaftClient<RaftTableMachine> _client;
    private int _runs;

    public CallTimeoutSpecs()
    {
        _cluster = new(node => node.Start("slow", () => new OpenTables(own => own.Code.Value = () => _runs++)));
        _client = _cluster.WaitForLeader().Group().Client.For<OpenTables>();
        _cluster.Wait(_client.Read(new OpenTables.Ask()));
        _runs = 0;
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Queries_that_run_or_wait_for_longer_than_the_default_are_answered_and_run_once()
    {
        _cluster.WaitForLeader().BackgroundDelay = TimeSpan.FromSeconds(40);

        // Only four of a kind run at once.
        var calls = Enumerable.Range(0, 5).Select(_ => _client.WithTimeout(Long).Read(new OpenTables.AskSlowly()));

        Assert.All(_cluster.Wait(Task.WhenAll(calls), Long), Assert.True);
        Assert.Equal(5, _runs);
        Assert.InRange(SecondsUntilFailure(_client.Read(new OpenTables.AskSlowly())), 29.9, 30.2);
    }

    [Fact]
    public void A_waiting_query_whose_short_time_is_over_fails_and_never_runs()
    {
        _cluster.WaitForLeader().BackgroundDelay = TimeSpan.FromSeconds(10);
        var others = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _client.Read(new OpenTables.AskSlowly())));
        _cluster.Advance(Short);

        Assert.InRange(SecondsUntilFailure(_client.WithTimeout(Short).Read(new OpenTables.AskSlowly())), 1.9, 2.2);

        _cluster.Wait(others);
        Assert.Equal(4, _runs);
    }

    [Fact]
    public void A_command_waits_for_a_majority_as_long_as_its_call_allows()
    {
        _cluster.Isolate(_cluster.WaitForLeader());
        var patient = _client.WithTimeout(Long).Send(new OpenTables.Act());

        Assert.InRange(SecondsUntilFailure(_client.WithTimeout(Short).Send(new OpenTables.Act())), 1.5, 2.2);
        _cluster.Advance(TimeSpan.FromSeconds(45));
        _cluster.Heal();

        Assert.Null(Record.Exception(() => _cluster.Wait(patient)));
    }

    [Fact]
    public void The_limit_includes_the_wait_for_a_node_that_is_starting()
    {
        var group = _cluster.WaitForLeader().Group();
        var starting = group.Client.OnlyOf(group.Own with { Link = new NodeLink(group.Time) }, group.Client.Memory)
            .For<OpenTables>().WithTimeout(Short);

        Assert.InRange(SecondsUntilFailure(starting.Send(new OpenTables.Act())), 1.9, 2.2);
        Assert.InRange(SecondsUntilFailure(starting.Read(new OpenTables.Ask())), 1.9, 2.2);
    }

    [Fact]
    public void A_limit_must_be_positive() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => _client.WithTimeout(TimeSpan.Zero));

    private double SecondsUntilFailure(Task call)
    {
        var begun = _cluster.Now;
        Assert.Throws<RaftRequestException>(() => _cluster.Wait(call));
        return (_cluster.Now - begun).TotalSeconds;
    }
}
