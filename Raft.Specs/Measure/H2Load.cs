using System.Buffers.Binary;
using System.Globalization;
using Google.Protobuf;
using Raft.Host.Bench;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Processes.Shipped;

namespace Raft.Specs.Measure;

/// <summary>
/// A load of <c>h2load</c> on a leader: one key of 16 bytes, with a value of 128. The clients share the cores with the
/// nodes, and this one needs a tenth of the CPU of a client in .NET.
/// </summary>
/// <param name="Path">The path of each request.</param>
/// <param name="Body">Its body.</param>
/// <param name="Options">More options of the program.</param>
internal sealed record H2Load(string Path, byte[] Body, params string[] Options)
{
    private const string Key = "key-0123456789ab";

    // With more streams on one connection, etcd 3.4 answers fewer requests per second.
    private const int ClientsPerConnection = 8;

    private static readonly byte[] Value = [.. Enumerable.Repeat((byte)'x', 128)];

    public static readonly H2Load Put =
        Grpc("Put", new PutRequest { Key = ByteString.CopyFromUtf8(Key), Value = ByteString.CopyFrom(Value) });

    public static readonly H2Load Range = Grpc("Range", new RangeRequest { Key = ByteString.CopyFromUtf8(Key) });

    public static readonly H2Load Http2 = new($"/v1/kv/{Key}", Value, "-H", ":method: PUT");

    public static readonly H2Load Http1 = Http2 with { Options = [.. Http2.Options, "--h1"] };

    /// <summary>Runs the load. Only answers with the status 200 count.</summary>
    public async Task<Rate> Run(Contender target, int clients, int seconds)
    {
        var folder = Directory.CreateTempSubdirectory("raft-load-").FullName;
        await File.WriteAllBytesAsync(System.IO.Path.Combine(folder, "body"), Body);
        var streams = Options.Contains("--h1") ? 1 : Math.Min(clients, ClientsPerConnection);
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

        Directory.Delete(folder, recursive: true);
        return new Rate(
            (double)times.Count / seconds, times.Percentile(50).TotalMilliseconds,
            times.Percentile(99).TotalMilliseconds, cpu.TotalMicroseconds / times.Count);
    }

    private static H2Load Grpc(string method, IMessage request)
    {
        byte[] body = [0, 0, 0, 0, 0, .. request.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), request.CalculateSize());
        return new($"/etcdserverpb.KV/{method}", body, "-H", "content-type: application/grpc", "-H", "te: trailers");
    }
}

/// <summary>The result of a load.</summary>
/// <param name="PerSecond">The answers in a second.</param>
/// <param name="P50Ms">The median time of one.</param>
/// <param name="P99Ms">The 99th percentile.</param>
/// <param name="CpuMicroseconds">The CPU time of all nodes for one.</param>
internal sealed record Rate(double PerSecond, double P50Ms, double P99Ms, double CpuMicroseconds)
{
    /// <summary>The median of each figure.</summary>
    public static Rate Median(IReadOnlyList<Rate> rates) => new(
        Median(rates.Select(r => r.PerSecond)), Median(rates.Select(r => r.P50Ms)),
        Median(rates.Select(r => r.P99Ms)), Median(rates.Select(r => r.CpuMicroseconds)));

    public static double Median(IEnumerable<double> values) =>
        values.Order().ToList() is var sorted ? sorted[sorted.Count / 2] : 0;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{PerSecond:N0}/s, p50 {P50Ms:F1} ms, p99 {P99Ms:F1} ms, {CpuMicroseconds:N0} µs");
}
