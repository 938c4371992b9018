using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

public sealed class KeyValueLimitsSpecs
{
    [Fact]
    public void A_key_has_1_to_1024_bytes_of_valid_Unicode()
    {
        Assert.Null(KeyValueLimits.KeyProblem(new string('é', 512)));
        Assert.Equal("The key is empty.", KeyValueLimits.KeyProblem(""));
        Assert.Contains("1026 bytes", KeyValueLimits.KeyProblem(new string('é', 513)), StringComparison.Ordinal);
        Assert.Equal("The key is not valid Unicode.", KeyValueLimits.KeyProblem("\uD800"));
    }

    [Fact]
    public void A_value_has_at_most_one_mebibyte()
    {
        Assert.Null(KeyValueLimits.ValueProblem(1024 * 1024));
        Assert.NotNull(KeyValueLimits.ValueProblem(1024 * 1024 + 1));
    }
}
