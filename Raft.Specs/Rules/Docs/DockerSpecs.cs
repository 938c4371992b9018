using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>
/// Checks of the container files without Docker: the files that they name exist, and their settings are valid.
/// </summary>
public sealed class DockerSpecs
{
    private const int Nodes = 5;

    private static readonly string Folder = Path.Combine(Repository.Root, "hocon", "docker");
    private static readonly string Compose =
        File.ReadAllText(Path.Combine(Folder, "compose.yaml")).ReplaceLineEndings("\n");
    private static readonly string Dockerfile =
        File.ReadAllText(Path.Combine(Folder, "Dockerfile")).ReplaceLineEndings("\n");

    [Fact]
    public void No_port_is_published_to_other_machines() => Assert.All(
        Regex.Matches(Compose, @"^ +- ""(.+:\d+(?:/udp)?)""$", RegexOptions.Multiline).Select(
            match => match.Groups[1].Value),
        port => Assert.StartsWith("127.0.0.1:", port, StringComparison.Ordinal));

    [Fact]
    public void Every_mounted_or_copied_file_exists()
    {
        var mounts = Regex.Matches(Compose, @"^ +- (\.\S*?):(/\S+):ro$", RegexOptions.Multiline);
        Assert.Equal(Nodes, mounts.Count);
        Assert.All(mounts, mount => Assert.Equal(
            Path.Combine(Repository.Root, "hocon"), Path.GetFullPath(Path.Combine(Folder, mount.Groups[1].Value))));
        Assert.True(File.Exists(Path.Combine(Repository.Root, "hocon", ConfigIn(Compose))));
        Assert.True(File.Exists(Path.Combine(Repository.Root, "hocon", ConfigIn(Dockerfile))));

        var copied = Regex.Matches(Dockerfile, @"^COPY (?!--from)(.+) \S+$", RegexOptions.Multiline).SelectMany(
            match => match.Groups[1].Value.Split(' ')).ToList();
        Assert.Contains("Raft.Host/", copied);
        Assert.All(copied, name => Assert.True(Path.Exists(Path.Combine(Repository.Root, name)), name));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public async Task Each_node_can_start_with_the_mounted_files(int node)
    {
        // The ports of the containers may be in use on this machine. All other settings stay.
        var check = await CliRun.Run(
            "node", "--check", "--config", Path.Combine(Folder, "cluster.conf"),
            "--data", Path.Combine(Path.GetTempPath(), "raft-docker-check"),
            "--set", $"raft.node=Node{node}", "--set", $"raft.host.http.port={FreePort.Next()}",
            "--set", $"akka.remote.dot-netty.tcp.port={FreePort.Next()}",
            "--set", $"raft.host.controller.port={FreePort.Next()}");

        Assert.Equal(("", 0), (check.Error, check.Code));
        Assert.Contains($"Node{node} could start", check.Output, StringComparison.Ordinal);
        Assert.Contains($"peers on node{node}:9001", check.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_open_controller_needs_a_setting_that_accepts_it()
    {
        var check = await CliRun.Run(
            "node", "--check", "--config", Path.Combine(Repository.Root, "hocon", "node-1.conf"),
            "--data", Path.Combine(Path.GetTempPath(), "raft-docker-check"),
            "--set", "raft.host.controller.enabled=on", "--set", "raft.host.controller.host=0.0.0.0");

        Assert.Equal(2, check.Code);
        Assert.Contains("raft.host.controller.host", check.Error, StringComparison.Ordinal);
        Assert.Contains("i-accept-that-anyone-can-read-and-write", check.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("raft.host.controller.enabled=perhaps", "must be on or off")]
    [InlineData("raft.host.controller.port=0", "must be a whole number from 1 to 65535")]
    [InlineData("raft.host.controller.entry-key-case=camel", "must be lower or capitalised or upper")]
    [InlineData("raft.host.controller.max-request-size=1B", "must be a size from")]
    [InlineData("raft.host.controller.host=everywhere", "must be an IP address")]
    [InlineData("raft.host.controller.networks=[\"172.16\"]", "must be networks such as 172.16.0.0/12")]
    public async Task An_invalid_setting_of_the_controller_is_refused_by_name(
        string setting, string problem)
    {
        var check = await CliRun.Run(
            "node", "--check", "--config", Path.Combine(Repository.Root, "hocon", "node-1.conf"), "--set", setting);

        Assert.Equal(2, check.Code);
        Assert.Contains(setting.Split('=')[0], check.Error, StringComparison.Ordinal);
        Assert.Contains(problem, check.Error, StringComparison.Ordinal);
    }

    private static string ConfigIn(string text) =>
        Regex.Match(text, @"""--config"", ""/etc/raft/([^""]+)""").Groups[1].Value;
}
