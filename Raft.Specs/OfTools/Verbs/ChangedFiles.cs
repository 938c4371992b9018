using System.ComponentModel;
using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>What differs between a commit and the working tree, according to git.</summary>
/// <param name="root">The folder of the repository.</param>
/// <param name="since">The commit.</param>
internal sealed class ChangedFiles(string root, string since)
{
    /// <summary>Names the commit from which CI counts changes, such as the base of a pull request.</summary>
    public const string BaseVariable = "RAFT_BASE";

    /// <summary>The changes that this run must check, or null if it must check everything.</summary>
    public static ChangedFiles? OfThisRun => SpecRun.IsCi
        ? ForCi(Repository.Root, Environment.GetEnvironmentVariable(BaseVariable), Release.Last.Commit)
        : SpecRun.IsWhole ? null : OfTheBranch(Repository.Root);

    /// <summary>The changed and the untracked files. The paths start at the root. Empty if git fails.</summary>
    public IReadOnlyList<string> Paths => [.. Git(root, "diff", "--name-only", "--relative", since), .. Untracked(".")];

    /// <summary>The files of the commits since then, those of the latest first.</summary>
    public IEnumerable<string> NewestFirst =>
        Git(root, "log", "--name-only", "--relative", "--format=", $"{since}..HEAD").Distinct();

    /// <summary>
    /// A developer's changes: those since the branch left its upstream branch, or since the last commit if it has none.
    /// </summary>
    public static ChangedFiles OfTheBranch(string root) =>
        new(root, Git(root, "merge-base", "HEAD", "@{upstream}") is [var commit] ? commit : "HEAD");

    /// <summary>
    /// A clean checkout does not show which commits are new. So without a base, changes count from the last release,
    /// which passed every check. Null if the clone has neither commit.
    /// </summary>
    public static ChangedFiles? ForCi(string root, string? named, string lastRelease) =>
        new[] { named, lastRelease }.Where(commit => commit is [not '-', ..])
            .SelectMany(commit => Git(root, "merge-base", "HEAD", commit!))
            .Select(commit => new ChangedFiles(root, commit)).FirstOrDefault();

    /// <summary>The new and changed lines of the files in a folder, with the lines beside them.</summary>
    public string ChangedTextIn(string folder) => string.Join(
        '\n',
        Git(root, "diff", "--no-color", "--no-ext-diff", "--unified=4", since, "--", folder)
            .Concat(Untracked(folder).Select(file => File.ReadAllText(Path.Combine(root, file)))));

    private string[] Untracked(string folder) => Git(root, "ls-files", "--others", "--exclude-standard", folder);

    /// <summary>The output lines of a git command. Empty if it fails or if there is no git.</summary>
    internal static string[] Git(string root, params string[] arguments)
    {
        try
        {
            using var git = Process.Start(new ProcessStartInfo("git", arguments)
            {
                WorkingDirectory = root,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var printed = git.StandardOutput.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode == 0 ? printed.Split('\n', StringSplitOptions.RemoveEmptyEntries) : [];
        }
        catch (Win32Exception)
        {
            return [];
        }
    }
}
