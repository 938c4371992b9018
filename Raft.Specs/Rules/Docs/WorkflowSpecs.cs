using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>The workflows rely on nothing that a runner only happens to have.</summary>
public sealed class WorkflowSpecs
{
    private static readonly string Folder = Path.Combine(Repository.Root, ".github");

    private static string Workflows =>
        string.Concat(Directory.GetFiles(Path.Combine(Folder, "workflows")).Select(File.ReadAllText));

    [Fact]
    public void Each_job_names_its_image() => Assert.DoesNotContain("-latest", Workflows, StringComparison.Ordinal);

    [Fact]
    public void Each_variable_for_the_specs_passes_sudo()
    {
        var passed = File.ReadAllText(Path.Combine(Folder, "actions", "as-root", "action.yml")).Split();

        var set = Regex.Matches(Workflows, @"\b(RAFT_\w+|NewestAkka)(?=:)").Select(match => match.Value).ToList();

        Assert.NotEmpty(set);
        Assert.Empty(set.Except(passed));
    }
}
