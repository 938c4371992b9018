namespace Raft.Specs.Pure.Simulation.ScriptedScenarios;

/// <summary>The scenario files by name.</summary>
internal static class ScenarioFiles
{
    public static readonly IReadOnlyDictionary<string, string> All = Read();

    private static SortedDictionary<string, string> Read()
    {
        var assembly = typeof(ScenarioFiles).Assembly;
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in assembly.GetManifestResourceNames().Where(
            n => n.EndsWith(".scenario", StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            files[name] = reader.ReadToEnd().ReplaceLineEndings("\n");
        }

        return files;
    }
}
