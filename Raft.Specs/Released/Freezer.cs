using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Lets a build write the files that later versions must understand: examples of its formats, logs with their results,
/// and the data and backups of the store, machines, tables, shards and the journal.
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
        ];
        foreach (var file in listings)
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        foreach (var level in levels)
            await File.WriteAllLinesAsync(FrozenLogSpecs.FileIn(folder, level), FrozenLogSpecs.Record(build, level));

        await FrozenStore.Write(build.Program, folder);
        await FrozenShop.Write(build, folder);
        Type[] used = [typeof(Errands), typeof(Appointments), typeof(Scribe)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "writer"), typeof(FrozenWriter), used), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "set"), typeof(FrozenSet), typeof(Tally)), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "service"), typeof(FrozenService)), folder);
        await ProductBuild.Run(build.Compile(Path.Combine(work, "tables"), typeof(FrozenTables)), folder);
        used = [typeof(Errands), typeof(TableErrands), typeof(Stockroom), typeof(StepSize)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "stock"), typeof(FrozenStockroom), used), folder);
        used = [typeof(Errands), typeof(TableErrands), typeof(Tally), typeof(PlacedHosts<>)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "placed"), typeof(FrozenPlacement), used), folder);
        used = [typeof(Orders), typeof(OrderNode), typeof(StepSize), typeof(Wait), typeof(Folders)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "orders"), typeof(FrozenOrders), used), folder);
        await ProductBuild.Run(
            build.Compile(Path.Combine(work, "history"), typeof(FrozenHistory), used), folder, build.Program);
        used = [.. used, typeof(Forum)];
        await ProductBuild.Run(build.Compile(Path.Combine(work, "forum"), typeof(FrozenForum), used), folder);

        // Locks belong to a running node, and so does the index of SQLite's log.
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            if (Path.GetExtension(file) is ".lock" or ".pid" or ".db-shm")
                File.Delete(file);
        }
    }
}
