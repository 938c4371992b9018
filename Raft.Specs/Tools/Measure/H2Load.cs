using System.Globalization;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// A load of <c>h2load</c> on a leader's HTTP API: one key of 16 bytes, with a value of 128. The clients share the
/// cores with the nodes, and this one needs a tenth of the CPU of a client in .NET.
/// </summary>
/// <param name="Path">The path of each request.</param>
/// <param name="Body">Its body.</param>
/// <param name="Options">More options of the program.</param>
internal sealed record H2Load(string Path, byte[] Body, params string[] Options) : ILoad
{
    private const string Key = "key-0123456789ab";

    private static readonly byte[] Value = [.. Enumerable.Repeat((byte)'x', 128)];

    public static readonly H2Load Http2 = new($"/v1/kv/{Key}", Value, "-H", ":method: PUT");

    public static readonly H2Load Http1 = Http2 with { Options = [.. Http2.Options, "--h1"] };

    /// <summary>Runs the load. Only answers with the status 200 count.</summary>
    public async Task<Rate> Run(Contender target, int clients, int seconds)
    {
        var folder = TempFolder.Create("load");
        await File.WriteAllBytesAsync(System.IO.Path.Combine(folder, "body"), Body);
        var streams = Options.Contains("--h1") ? 1 : Math.Min(clients, ILoad.ClientsPerConnection);
        var before = target.Cpu;
        await Tool.Run(folder, "h2load", [
            "-c", $"{clients / streams}", "-m", $"{streams}", "-D", $"{seconds}", "-d", "body", "--log-file", "log",
            .. Options, new Uri(target.Leader, Path).AbsoluteUri]);
        var (cpu, times) = (target.Cpu - before, new LatencyHistogram());
        foreach (var line in File.ReadLines(System.IO.Path.Combine(folder, "log")))
        {
            if (line.Split('\t') is [_, "200", var took])
                times.Add(TimeSpan.FromMicroseconds(long.Parse(took, CultureInfo.InvariantCulture)));
        }

        folder.Dispose();
        return Rate.Of(times, seconds, cpu);
    }
}
