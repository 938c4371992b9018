using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Shards;

/// <summary>When a shard that a folder lacks may be founded.</summary>
public sealed class EmptyShardCheckSpecs
{
    private static readonly NodeId A = new("a"), B = new("b");

    [Fact]
    public void An_empty_shard_beside_shards_that_were_never_restored_may_be_founded()
    {
        var used = new StoredNode("raft-p-1-a", "a");

        Assert.Null(EmptyShardCheck.Of("p", 2, A, [used]));
        Assert.Contains("lacks p-2", EmptyShardCheck.Of("p", 2, A, [used with { Epoch = 1L << 48 }]));
        Assert.Contains("lacks p-1, p-2", EmptyShardCheck.Of("p", 2, B, [used with { Epoch = 1L << 48 }]));
    }
}
