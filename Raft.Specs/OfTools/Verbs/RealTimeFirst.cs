using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Raft.Specs.OfTools.Verbs.RealTimeFirst", "Raft.Specs")]

namespace Raft.Specs.OfTools.Verbs;

/// <summary>
/// Runs the specs that wait for processes first. They need little processor time, so they run well together. The specs
/// that compute fill the rest of the run. The specs of one collection run one by one, so a long collection must begin
/// early, or the run would end with it alone.
/// </summary>
public sealed class RealTimeFirst : ITestCollectionOrderer
{
    // Parts of the names of collections. A class without a collection has one with its full name.
    private static readonly string[] Order =
    [
        "processes", "Raft.Specs.Rules.Docs.", "Raft.Specs.OfTools.Chaos.", "Raft.Specs.Released.",
        "Raft.Specs.Processes.", "Raft.Specs.OfTools.Measure.", "Raft.Specs.OfTools.Simulation.Mutants.",
    ];

    /// <inheritdoc/>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection =>
            Order.TakeWhile(part => !collection.DisplayName.Contains(part, StringComparison.Ordinal)).Count());
}
