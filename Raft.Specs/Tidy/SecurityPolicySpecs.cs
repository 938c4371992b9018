using System.Text.RegularExpressions;

namespace Raft.Specs.Tidy;

/// <summary>SECURITY.md names the spec that shows each promise. These specs must exist.</summary>
public sealed partial class SecurityPolicySpecs
{
    private static readonly string[] Lines = File.ReadAllLines(Path.Combine(Repository.Root, "SECURITY.md"));

    [Fact]
    public void Every_named_spec_exists()
    {
        var named = Lines.SelectMany(line => SpecName().Matches(line)).Select(name => name.Groups[1].Value);

        Assert.Empty(named.Except(CoverageSpecs.Specs()));
    }

    [Fact]
    public void Every_promise_names_a_spec()
    {
        var promises = Lines.SkipWhile(line => line != "In every mode:").TakeWhile(line => !line.StartsWith('#'))
            .Where(line => line.Length > 0).Skip(3).ToList();

        Assert.InRange(promises.Count, 10, 100);
        Assert.DoesNotContain(promises, promise => !SpecName().IsMatch(promise));
    }

    [GeneratedRegex(@"`(\w+Specs\.\w+)`")]
    private static partial Regex SpecName();
}
