using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Lets a build write the files that later versions must understand: examples of its formats, the listings of its API,
/// its samples, logs with their results, and the data of the store, machines, tables, shards and the journal.
/// </summary>
internal static class Freezer
{
    /// <param name="build">Its code writes all data.</param>
    /// <param name="levels">The feature levels of the store that it has brought.</param>
    /// <param name="folder">An empty folder.</param>
    public static async Task Freeze(ProductBuild build, IEnumerable<int> levels, string folder)
    {
        using var work = TempFolder.Create("freeze");
        var specs = Path.Combine(build.Source, "Raft.Specs");
        string[] listings =
        [
            Path.Combine(specs, "Pure", "Core", "Protocol", "golden.txt"),
            Path.Combine(specs, "InProcess", "Core", "Protocol", "plain.txt"),
            .. Directory.GetFiles(Path.Combine(specs, "Rules", "Docs"), "*.api.txt"),
        ];
        foreach (var file in listings)
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        foreach (var sample in PublicApiSpecs.Samples)
            File.Copy(Path.Combine(specs, "InProcess", "Samples", sample), Path.Combine(folder, $"{sample}.txt"));
        foreach (var level in levels)
            await File.WriteAllLinesAsync(FrozenLogSpecs.FileIn(folder, level), FrozenLogSpecs.Record(build, level));

        await FrozenStore.Write(build.Program, folder);
        await RunSamples(build, folder, work);
        Type[] used = [typeof(Errands), typeof(Appointments), typeof(Scribe)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "writer"), typeof(FrozenWriter), used), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "set"), typeof(FrozenSet), typeof(Tally)), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "service"), typeof(FrozenService)), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "tables"), typeof(FrozenTables)), folder);
        used = [typeof(Errands), typeof(TableErrands), typeof(Stockroom)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "stock"), typeof(FrozenStockroom), used), folder);
        used = [typeof(Errands), typeof(TableErrands), typeof(Tally), typeof(PlacedHosts<>)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "placed"), typeof(FrozenPlacement), used), folder);

        // Locks belong to a running node, and so does the index of SQLite's log.
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            if (Path.GetExtension(file) is ".lock" or ".pid" or ".db-shm")
                File.Delete(file);
        }
    }

    /// <summary>The settings of a node of the samples, with its data in a folder.</summary>
    public static string SampleSettings(string data) => $$"""
        akka.loglevel = WARNING
        raft {
          node = "node-1"
          members { node-1 = "127.0.0.1:{{FreePort.Next()}}" }
          journal.connection-string = "Data Source={{data.Replace('\\', '/')}}/journal.db"
          snapshots.connection-string = "Data Source={{data.Replace('\\', '/')}}/snapshots.db"
        }
        """;

    private static async Task RunSamples(ProductBuild build, string folder, string work)
    {
        File.Copy(Release.Of("0.2.0").File("Program.cs.txt"), Path.Combine(folder, "Program.cs.txt"));
        var sources = ((string[])["Program", "Sample", "SharedState"])
            .Select(name => File.ReadAllText(Path.Combine(folder, $"{name}.cs.txt")));
        var config = Path.Combine(work, "shop.conf");
        File.WriteAllText(config, SampleSettings(Directory.CreateDirectory(Path.Combine(folder, "embedded")).FullName));
        await ProductBuild.Run(build.Compile(Path.Combine(work, "shop"), "Shop", [.. sources]), config);
    }
}
