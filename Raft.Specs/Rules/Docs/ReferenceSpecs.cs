using Raft.Actors.Protocol.Serialization;
using Raft.Host.Cli;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Rules.Docs;

/// <summary>The tables in the reference documents are complete.</summary>
public sealed class ReferenceSpecs
{
    // Routes that only the dashboard uses, and the metrics. The metrics have their own document.
    private static readonly string[] NotOfTheApi =
        ["GET /", "GET /dashboard/{file}", "GET /v1/dashboard", "GET /metrics"];

    [Fact]
    public void Every_verb_has_a_row()
    {
        var table = Rows("Raft.Host/docs/commands.md");
        var verbs = CommandLine.Root().Subcommands.Where(verb => verb is not CloneVerb).Select(verb => verb.Name);

        Assert.All(verbs, verb => Assert.Contains(table, row => Begins(row, verb)));
    }

    [Fact]
    public void Every_route_of_the_HTTP_API_has_a_row()
    {
        var table = Rows("Raft.Host/docs/http.md");
        var routes = RouteTableSpecs.Table.Keys.Except(NotOfTheApi)
            .Where(route => !route.Contains("/v1/demo/", StringComparison.Ordinal))
            .Select(route => route.Replace("OPTIONS ", "GET ", StringComparison.Ordinal));

        Assert.All(routes, route => Assert.Contains(table, row => Begins(row, route)));
    }

    [Fact]
    public void The_table_of_versions_has_this_version_and_its_format()
    {
        var version = typeof(CommandLine).Assembly.GetName().Version!.ToString(3);

        Assert.Contains(
            Rows("Raft.Actors/docs/upgrade.md"),
            row => row.StartsWith($"| {version} | {RaftCodec.RecordVersion} |", StringComparison.Ordinal));
    }

    [Fact]
    public void The_table_of_versions_has_the_level_and_the_commit_of_each_release() =>
        Assert.All(Release.All, release => Assert.Contains(
            Rows("Raft.Actors/docs/upgrade.md"),
            row => row.StartsWith($"| {release.Version} |", StringComparison.Ordinal)
                && row.EndsWith($"| {release.Level} | `{release.Commit}` |", StringComparison.Ordinal)));

    private static List<string> Rows(string document) =>
        [.. Document.At(document).Text.Split('\n').Where(line => line.StartsWith('|'))];

    private static bool Begins(string row, string name) =>
        row.StartsWith($"| `{name}", StringComparison.Ordinal) && row[$"| `{name}".Length] is ' ' or '`' or '?';
}
