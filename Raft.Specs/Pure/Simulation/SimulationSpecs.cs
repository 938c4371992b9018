using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

public class SimulationSpecs
{
    private static readonly int Seeds = SpecRun.NightlySize(SpecRun.Size(quick: 60, all: 150), all: 2000);

    private static readonly Lazy<SimulationBatch> Batch = new(() =>
    {
        var batch = new SimulationBatch(1, plan => plan);
        batch.Run(Seeds);
        return batch;
    });

    [Fact]
    public void Every_invariant_holds_under_all_faults()
    {
        var batch = Batch.Value;

        Assert.True(batch.Failed is null, $"./raft simulate --seed {batch.Failed?.Plan.Seed}: {batch.Failed?.Failure}");
        Assert.Equal(Seeds, batch.Seeds);
    }

    [Fact]
    public void Every_kind_of_fault_occurs_and_clients_are_still_served()
    {
        var batch = Batch.Value;

        var kinds = Enum.GetValues<FaultKinds>()
            .Where(k => int.PopCount((int)k) == 1 && k is not (FaultKinds.Delay or FaultKinds.FlippedBit));
        Assert.All(kinds,
            kind => Assert.True(batch.Injected[int.TrailingZeroCount((int)kind)] > 0, $"{kind} never struck"));
        Assert.True(batch.Answered > 1000, $"only {batch.Answered} operations were answered");
    }
}
