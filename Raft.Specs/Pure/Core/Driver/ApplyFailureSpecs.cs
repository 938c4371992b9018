using Raft.Actors.Driver;
using Raft.Actors.Machines;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The advice of a node whose state machine has thrown an exception.</summary>
public sealed class ApplyFailureSpecs
{
    [Fact]
    public void A_fault_of_one_node_is_no_reason_to_skip_an_entry()
    {
        Assert.EndsWith("Check this node's disk, and start it again", Explain(new IOException("no room")));
        Assert.EndsWith("start it again", Explain(new FormatException("", new UnauthorizedAccessException())));
        Assert.EndsWith("more memory, and start it again", Explain(new InsufficientMemoryException()));
    }

    [Fact]
    public void An_entry_that_no_node_can_apply_can_be_skipped()
    {
        Assert.EndsWith("raft recover --skip 7", Explain(new InvalidOperationException()));
        Assert.EndsWith("raft recover --skip 7", Explain(new EndOfStreamException()));
    }

    private static string Explain(Exception broken) =>
        ApplyFailure.Explain(Entry(7, 1), broken, new Applier(new KeyValueMachine()));
}
