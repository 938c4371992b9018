using Raft.Actors.Driver;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>The names of shards.</summary>
public sealed class ShardPlaceSpecs
{
    [Theory]
    [InlineData("bank-12", "bank", 11)]
    [InlineData("a-1-2", "a-1", 1)]
    [InlineData("bank", null, null)]
    [InlineData("bank-", null, null)]
    [InlineData("bank-0", null, null)]
    [InlineData("bank-01", null, null)]
    [InlineData("-1", null, null)]
    public void The_name_of_a_shard_has_its_set_and_its_number(string group, string? set, int? index) =>
        Assert.Equal((set, index), (ShardPlace.Of(group)?.Name, ShardPlace.Of(group)?.Index));

    [Fact]
    public void Many_shards_are_named_in_a_short_text()
    {
        Assert.Equal("p-1 to p-3, p-9, p-10", ShardPlace.Names(["p-10", "p-2", "p-1", "p-3", "p-9"]));
        Assert.EndsWith(
            "p-24 and 488 more", ShardPlace.Names(Enumerable.Range(1, 500).Select(number => $"p-{2 * number}")));
    }
}
