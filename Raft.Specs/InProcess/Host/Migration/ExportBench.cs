using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>Runs <c>raft export</c> on a backup of the bench's tables.</summary>
public abstract class ExportBench : TableBench, IDisposable
{
    private protected TempFolder Folder { get; } = TempFolder.InMemory();

    private protected string Source => Path.Combine(Folder, "shop.raft");

    private protected string Output => Path.Combine(Folder, "out.db");

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected Backup Taken(string group)
    {
        var (image, node) = (new MemoryStream(), new NodeId("a"));
        Applier.WriteFirstHead(image, Index);
        image.Write(Image());
        var members = ClusterConfiguration.Of([new Member(node, "a:1")]).At(new(FeatureLevel.Tables, 0));
        var header = new SnapshotHeader(Index, 1, 0, members, image.Length, Crc32C.Of(image.ToArray()));
        return new(new LedgerSnapshot(new("shop", node, 1, members), 1, null, header, [], default), image, group);
    }

    private protected async Task<CliRun> Export()
    {
        await Taken("shop").SaveTo(Source);
        return await Run(0);
    }

    private protected async Task<CliRun> Run(int code, params string[] more)
    {
        var run = await CliRun.Run(["export", Source, "--output", Output, .. more]);
        Assert.True(run.Code == code, $"{run}");
        return run;
    }

    private protected List<string> Sql(string query)
    {
        using var file = new SqliteConnection($"Data Source={Output};Mode=ReadOnly;Pooling=False");
        file.Open();
        using var select = new SqliteCommand(query, file);
        using var rows = select.ExecuteReader();
        List<string> lines = [];
        while (rows.Read())
            lines.Add(string.Join('|', Enumerable.Range(0, rows.FieldCount)
                .Select(at => rows.IsDBNull(at) ? "NULL" : Convert.ToString(rows[at], CultureInfo.InvariantCulture))));
        return lines;
    }
}
