using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The handler of an effect can return any task.</summary>
public sealed class EffectResultSpecs
{
    [Fact]
    public void An_effect_without_a_result_runs_until_it_succeeds_and_a_typed_result_is_not_lost()
    {
        var attempts = new List<int>();
        using var cluster = DiaryCluster.Of(() => new Shop(run =>
        {
            attempts.Add(run.Attempt);
            return run.Attempt == 1 ? Task.FromException(new IOException()) : Task.CompletedTask;
        }));

        cluster.Send(new Buy());
        cluster.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal([1, 2], attempts);
        Assert.Equal(2, cluster.Send(new Paid()));
    }

    [RaftType("buy")]
    private sealed record Buy : IRaftCommand;

    [RaftType("paid")]
    private sealed record Paid : IRaftCommand<int>;

    [RaftType("mail")]
    private sealed record Mail : IRaftEffect;

    [RaftType("charge")]
    private sealed record Charge : IRaftEffect;

    private sealed class Shop : RaftMachine<int>
    {
        public Shop(Func<RaftEffectRun, Task> send) : base(0)
        {
            Command((Buy _) =>
            {
                Emit(new Mail());
                Emit(new Charge());
            });
            Command((Paid _) => ++State);
            Effect(async (Mail _, RaftEffectRun run) => await send(run));
            Effect((Charge _, RaftEffectRun _) => Task.FromResult(new Paid()));
        }
    }
}
