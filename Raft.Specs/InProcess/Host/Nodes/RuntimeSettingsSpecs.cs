using System.Text.Json.Nodes;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>The settings of .NET in <c>Raft.Host.csproj</c>. A wrong name is silently ignored.</summary>
public sealed class RuntimeSettingsSpecs
{
    private const string Prefix = "System.GC.";

    [Fact]
    public void The_collector_knows_each_of_its_settings()
    {
        var file = JsonNode.Parse(
            File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Raft.Host.runtimeconfig.json")))!;
        var written = file["runtimeOptions"]!["configProperties"]!.AsObject().Select(setting => setting.Key)
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(name => name[Prefix.Length..]);

        // It lists only the settings that this file can have, some with "GC" in their names.
        var known = GC.GetConfigurationVariables().Keys
            .Select(name => name.Replace("GC", "", StringComparison.Ordinal));

        Assert.Contains("LOHThreshold", written);
        Assert.Empty(written.Except(known));
    }
}
