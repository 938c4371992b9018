using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Raft.Testing.Simulation;

namespace Raft.Specs.OfTools.Simulation;

public class SeedSpecs
{
    public static TheoryData<int> Traced => new(SpecRun.Size<int[]>(quick: [4], all: [1, 4, 33]));

    [Theory]
    [MemberData(nameof(Traced))]
    public void The_same_seed_gives_the_same_trace_in_another_process(int seed)
    {
        var lines = new StringBuilder();
        SimulationRun.Run(SimulationPlan.Draw(seed), line => lines.Append(line).Append('\n'));

        Assert.Equal(Hash(Encoding.UTF8.GetBytes(lines.ToString())), Hash(TraceOfAnotherProcess(seed)));
    }

    private static string Hash(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));

    private static byte[] TraceOfAnotherProcess(int seed)
    {
        var start = new ProcessStartInfo(
            "dotnet", [typeof(Tools.Program).Assembly.Location, "simulate", "--seed", $"{seed}", "--trace"])
        {
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        using var bytes = new MemoryStream();
        process.StandardOutput.BaseStream.CopyTo(bytes);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return bytes.ToArray();
    }
}
