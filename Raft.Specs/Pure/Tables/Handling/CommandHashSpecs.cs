using System.Text.Json;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>The hash by which a receipt recognizes its command.</summary>
public sealed class CommandHashSpecs
{
    [Fact]
    public void Numbers_have_the_same_hash_exactly_if_they_are_equal()
    {
        string[][] equal =
        [
            ["0", "-0", "0.0", "0e5"], ["1", "1.0", "10e-1"], ["10", "1e1", "10.00"], ["-10", "-1e1"],
            ["1050", "1.05E3"], ["1000000000", "1e9"], ["10000000000", "1e10"], ["100000000000", "1e+11"],
        ];

        var hashes = equal.Select(forms => Assert.Single(forms.Select(HashOf).Distinct())).ToList();

        Assert.Equal(equal.Length, hashes.Distinct().Count());
    }

    private static string HashOf(string json) =>
        Convert.ToHexString(CommandHash.OfComplete(JsonElement.Parse(json), "salt"u8));
}
