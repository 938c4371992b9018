using System.Globalization;

namespace Raft.Specs.Chaos.Fuzz;

/// <summary>The options of a fuzz run.</summary>
/// <param name="Requests">The number of requests, connections and datagrams.</param>
/// <param name="Seed">The seed of the requests. Their order in real time differs between runs.</param>
internal sealed record FuzzPlan(int Requests, int Seed)
{
    public const string Usage = "[--requests N] [--seed S]";

    /// <summary>Reads the command line. If it is invalid, returns null and the error.</summary>
    public static FuzzPlan? Parse(IReadOnlyList<string> arguments, out string problem)
    {
        var plan = new FuzzPlan(100_000, Random.Shared.Next(1, 1_000_000));
        problem = "";
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var value = int.TryParse(
                i + 1 < arguments.Count ? arguments[i + 1] : "", NumberStyles.None, CultureInfo.InvariantCulture,
                out var number)
                ? number
                : (int?)null;
            var next = (arguments[i], value) switch
            {
                ("--requests", >= 1 and <= 100_000_000) => plan with { Requests = value.Value },
                ("--seed", not null) => plan with { Seed = value.Value },
                _ => null,
            };
            if (next is null)
            {
                problem = $"{string.Join(' ', arguments.Skip(i).Take(2))}: the arguments are {Usage}, "
                    + "N from 1 to 100000000";
                return null;
            }
            plan = next;
        }
        return plan;
    }
}
