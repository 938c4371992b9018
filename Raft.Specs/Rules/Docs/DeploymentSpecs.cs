using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Host.Cli;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>The files for systemd, Kubernetes, Prometheus and Grafana use what the program has.</summary>
public sealed partial class DeploymentSpecs
{
    [Theory]
    [InlineData("monitoring/alerts.yaml")]
    [InlineData("monitoring/alerts.test.yaml")]
    [InlineData("monitoring/grafana.json")]
    public void Every_metric_in_the_deployment_files_exists(string file)
    {
        // MetricsDocSpecs compares this table with the metrics of a running node.
        var known = Metric().Matches(File.ReadAllText(Path.Combine(Repository.Root, "Raft.Host", "docs", "observe.md")))
            .Select(match => match.Value).ToHashSet();

        var asked = Metric().Matches(Read(file)).Select(match => Regex.Replace(match.Value, "_bucket$", "")).ToList();

        Assert.NotEmpty(asked);
        Assert.Empty(asked.Where(name => !known.Contains(name)).Distinct());
    }

    [Fact]
    public void The_dashboard_is_JSON_and_its_panels_do_not_overlap()
    {
        using var dashboard = JsonDocument.Parse(Read("monitoring/grafana.json"));
        var places = dashboard.RootElement.GetProperty("panels").EnumerateArray()
            .Select(panel => panel.GetProperty("gridPos")).SelectMany(
                at => from x in Enumerable.Range(at.GetProperty("x").GetInt32(), at.GetProperty("w").GetInt32())
                      from y in Enumerable.Range(at.GetProperty("y").GetInt32(), at.GetProperty("h").GetInt32())
                      select (x, y)).ToList();

        Assert.Equal(places.Count, places.Distinct().Count());
        Assert.All(places, place => Assert.InRange(place.x, 0, 23));
    }

    [Theory]
    [InlineData("systemd/raft@.service")]
    [InlineData("systemd/raft-backup.service")]
    [InlineData("kubernetes/raft.yaml")]
    [InlineData("kubernetes/restore.yaml")]
    public void Every_command_line_in_the_deployment_files_is_valid(string file)
    {
        var text = Read(file);
        var line = Start().Match(text) is { Success: true } start
            ? start.Groups[1].Value.Split(' ')
            : [.. Regex.Matches(text.Split("args:")[1].Split(":\n")[0], "- (.+)")
                .Select(found => found.Groups[1].Value)];

        Assert.Empty(CommandLine.Root().Parse(line).Errors);
    }

    private static string Read(string file) =>
        File.ReadAllText(Path.Combine(Repository.Root, "hocon", file)).ReplaceLineEndings("\n");

    [GeneratedRegex(@"\braft_[a-z_]+")]
    private static partial Regex Metric();

    [GeneratedRegex(@"^ExecStart=/opt/raft/raft (.+)$", RegexOptions.Multiline)]
    private static partial Regex Start();
}
