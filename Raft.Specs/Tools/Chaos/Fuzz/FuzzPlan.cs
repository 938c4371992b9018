namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>The options of a fuzz run.</summary>
/// <param name="Requests">The number of requests, connections and datagrams.</param>
/// <param name="Seed">The seed of the requests. Their order in real time differs between runs.</param>
internal sealed record FuzzPlan(int Requests, int Seed);
