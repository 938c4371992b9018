using System.Globalization;

namespace Raft.Specs.Chaos;

/// <summary>The options of a chaos run.</summary>
/// <param name="Length">The time with clients and faults. The start, the healing and the check come on top.</param>
/// <param name="Nodes">1 to 7.</param>
/// <param name="Seed">The seed of the faults and the requests. Their order in real time differs between runs.</param>
/// <param name="History">
/// The file for the operations, as JSON lines. If it is null, only a failed run writes them.
/// </param>
internal sealed record ChaosPlan(TimeSpan Length, int Nodes, int Seed, string? History)
{
    public const string Usage =
        "[--minutes M] [--nodes N] [--history FILE] [--seed S] [--splits K] [--restarts R] [--operations P]";

    /// <summary>The number of Akka.Clusters to split instead. A Raft group has their lease.</summary>
    public int Splits { get; init; }

    /// <summary>How often to restart each node under load instead.</summary>
    public int Restarts { get; init; }

    /// <summary>The number of operations and mistakes of an operator instead.</summary>
    public int Operations { get; init; }

    /// <summary>Enough clients to overlap on every key, and not too many for two cores.</summary>
    public const int Clients = 12;

    /// <summary>Reads the command line. If it is invalid, returns null and the error.</summary>
    public static ChaosPlan? Parse(IReadOnlyList<string> arguments, out string problem)
    {
        var plan = new ChaosPlan(TimeSpan.FromMinutes(1), 3, Random.Shared.Next(1, 1_000_000), null);
        problem = "";
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var value = i + 1 < arguments.Count ? arguments[i + 1] : "";
            var next = arguments[i] switch
            {
                "--minutes" when Number(value) is > 0 and <= 24 * 60 and var minutes =>
                    plan with { Length = TimeSpan.FromMinutes(minutes) },
                "--nodes" when Number(value) is >= 1 and <= 7 and var nodes && nodes == (int)nodes =>
                    plan with { Nodes = (int)nodes },
                "--seed" when int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var seed) =>
                    plan with { Seed = seed },
                "--splits" when Number(value) is >= 1 and <= 1000 and var splits && splits == (int)splits =>
                    plan with { Splits = (int)splits },
                "--restarts" when Number(value) is >= 1 and <= 1000 and var rounds && rounds == (int)rounds =>
                    plan with { Restarts = (int)rounds },
                "--operations" when Number(value) is >= 1 and <= 1000 and var count && count == (int)count =>
                    plan with { Operations = (int)count },
                "--history" when value.Length > 0 => plan with { History = Path.GetFullPath(value) },
                _ => null,
            };
            if (next is null)
            {
                problem = $"{arguments[i]} {value}".TrimEnd() + ": the arguments are " + Usage
                    + ", M above 0 and up to 1440, N from 1 to 7, K, R and P from 1 to 1000";
                return null;
            }

            plan = next;
        }

        return plan;
    }

    private static double? Number(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? number : null;
}
