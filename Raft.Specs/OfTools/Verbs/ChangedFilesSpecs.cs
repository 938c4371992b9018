namespace Raft.Specs.OfTools.Verbs;

/// <summary>A clean checkout with a release and two later commits.</summary>
public sealed class ChangedFilesSpecs : IDisposable
{
    private readonly TempFolder _clone = TempFolder.Create("changes");
    private readonly string _release, _second;

    public ChangedFilesSpecs()
    {
        ChangedFiles.Git(_clone, "init");
        (_release, _second) = (Commit("released"), Commit("second"));
        Commit("third");
    }

    public void Dispose()
    {
        // Git's objects are read-only, which Windows does not delete.
        foreach (var file in Directory.GetFiles(_clone, "*", SearchOption.AllDirectories))
            File.SetAttributes(file, FileAttributes.Normal);
        _clone.Dispose();
    }

    [Fact]
    public void CI_counts_changes_from_the_base_that_it_is_given() =>
        Assert.Equal(["third"], ChangedFiles.ForCi(_clone, _second, _release)!.Paths);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("0000000000000000000000000000000000000000")]
    public void Without_a_known_base_CI_counts_from_the_last_release(string? named) =>
        Assert.Equal(["second", "third"], ChangedFiles.ForCi(_clone, named, _release)!.Paths);

    [Fact]
    public void Without_the_history_CI_checks_everything() => Assert.Null(ChangedFiles.ForCi(_clone, null, "1234567"));

    [Fact]
    public void A_branch_without_an_upstream_has_its_uncommitted_changes()
    {
        File.WriteAllText(Path.Combine(_clone, "second"), "edited");
        File.WriteAllText(Path.Combine(_clone, "untracked"), "added");

        var changes = ChangedFiles.OfTheBranch(_clone);

        Assert.Equal(["second", "untracked"], changes.Paths);
        Assert.Matches("(?s)edited.*added", changes.ChangedTextIn("."));
        Assert.DoesNotContain("third", changes.ChangedTextIn("."), StringComparison.Ordinal);
    }

    private string Commit(string file)
    {
        File.WriteAllText(Path.Combine(_clone, file), file);
        ChangedFiles.Git(_clone, "add", file);
        ChangedFiles.Git(
            _clone, "-c", "user.name=specs", "-c", "user.email=specs@example.com", "-c", "commit.gpgsign=false",
            "commit", "--no-verify", "-m", file);
        return Assert.Single(ChangedFiles.Git(_clone, "rev-parse", "HEAD"));
    }
}
