using System.Globalization;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>The units in hocon/systemd run as they are written.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ServiceUnitSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("unit");

    private ServiceUnit Unit => new("raft@.service", _folder);

    public void Dispose() => _folder.Dispose();

    [ServiceUnitFact]
    public async Task A_node_leads_and_stops_with_all_restrictions_of_the_unit()
    {
        await using var node = Unit.Start(Config("127.0.0.1"));

        await node.WaitForOutput("node-1 leads");
        node.Signal("TERM");

        Assert.Equal(ExitCode.Done, await node.Exit(ProcessCluster.MaxWait));
        Assert.Equal("", node.Error);
    }

    [ServiceUnitTheory]
    [InlineData("db-1.example", false, "cannot listen on db-1.example")]
    [InlineData("192.0.2.1", false, "this machine does not have the address 192.0.2.1")]
    [InlineData("127.0.0.1", true, "")]
    public async Task After_a_cause_that_can_pass_systemd_starts_the_node_again(
        string host, bool hasSmallDisk, string message)
    {
        await using var node = Unit.Start(Config(host), hasSmallDisk);

        var code = await node.Exit(ProcessCluster.MaxWait);

        Assert.Contains(message, node.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Unavailable, code);
        Assert.Equal("always", Unit.Of("Restart"));
        Assert.Equal("0", Unit.Of("StartLimitIntervalSec"));
    }

    [ServiceUnitFact]
    public async Task After_a_wrong_setting_systemd_does_not_start_the_node_again()
    {
        await using var node = Unit.Start(Config("127.0.0.1") + "raft.heartbeat-interval = often");

        var code = await node.Exit(ProcessCluster.MaxWait);

        Assert.Equal(code.ToString(CultureInfo.InvariantCulture), Unit.Of("RestartPreventExitStatus"));
    }

    [ServiceUnitFact]
    public async Task The_unit_for_backups_writes_one()
    {
        await using var cluster = await ProcessCluster.Start(1);
        await using var backup = new ServiceUnit("raft-backup.service", _folder)
            .Start("", variables: $"RAFT_NODES={cluster.Nodes}");

        Assert.Equal((ExitCode.Done, ""), (await backup.Exit(ProcessCluster.MaxWait), backup.Error));

        var file = Assert.Single(Directory.GetFiles(Path.Combine(_folder, "state")));
        Assert.EndsWith(".raft", file, StringComparison.Ordinal);
    }

    // Of the addresses that the specs use, only 127.0.0.1 is one of this machine.
    private static string Config(string host) => $"""
        raft.node = node-1
        raft.members.node-1 = "{host}:{FreePort.Next()}"
        raft.host.http.port = {FreePort.Next()}
        raft.host.security.i-accept-that-anyone-can-read-and-write = on

        """;
}

/// <summary>A spec that runs the unit. It is skipped with a reason if this machine cannot.</summary>
public sealed class ServiceUnitFactAttribute : FactAttribute
{
    internal static readonly Lazy<string?> Problem = new(ServiceUnit.Problem);

    public ServiceUnitFactAttribute() => Skip = Problem.Value;
}

/// <summary>The same for a theory.</summary>
public sealed class ServiceUnitTheoryAttribute : TheoryAttribute
{
    public ServiceUnitTheoryAttribute() => Skip = ServiceUnitFactAttribute.Problem.Value;
}
