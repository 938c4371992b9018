using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Requests for the port of the text protocol, valid and invalid.</summary>
internal sealed class TextFuzz(FuzzCluster cluster)
{
    /// <summary>Sends one or more requests on a new connection and returns the result.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var request = Draw(random);
        var answer = await FuzzConnection.Say(
            cluster.TextPort(random), request, leaveAtOnce: random.Chance(0.1), stop);
        return new FuzzOutcome("text", [KindOf(answer)], answer is null)
        {
            Request = Encoding.Latin1.GetString(request),
        };
    }

    private static string KindOf(string? answer) => answer switch
    {
        null => "never ended",
        "" => "closed",
        _ when answer.StartsWith("Invalid command.", StringComparison.Ordinal) => "invalid",
        _ when answer.StartsWith("Sorry", StringComparison.Ordinal) => "not the leader",
        _ => "answered",
    };

    private static byte[] Draw(FuzzRandom random)
    {
        var line = random.Pick(
            $"get fuzz-{random.Text()}", $"set fuzz-{random.Text()} {random.Text()}", $"delete fuzz-{random.Text()}",
            "show", "client@show", "", " ", "set fuzz-a", "GET / HTTP/1.1");
        var valid = Encoding.UTF8.GetBytes(line);
        return random.Next(5) switch
        {
            0 => random.Bytes(random.Next(1, 3000)),
            1 => Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(line + "\n", random.Next(1, 200)))),
            2 => Encoding.UTF8.GetBytes("set fuzz-long " + new string('x', random.Next(900, 1100))),
            3 => valid,
            _ => random.Mutate(valid),
        };
    }
}
