namespace Raft.Actors.Driver;

/// <summary>What a shard knows of the function that gives each request its key.</summary>
/// <param name="IndexOf">Returns the index of a request's shard, or null if it has no key. It never throws.</param>
/// <param name="Marks">For the name of each type of request: a hash that changes with the function.</param>
internal sealed record ShardKeys(Func<object, int?> IndexOf, IReadOnlyDictionary<string, string> Marks)
{
    /// <summary>The first type whose key an earlier release has computed in another way, or null.</summary>
    /// <param name="stored">A result of <see cref="AddedTo"/>, or empty.</param>
    public string? ChangedSince(string stored) =>
        Read(stored).FirstOrDefault(one => Marks.GetValueOrDefault(one.Key, one.Value) != one.Value).Key;

    /// <summary>The marks to store. Those of absent types stay, for a rollback.</summary>
    public string AddedTo(string stored) => string.Join('\n', Marks.UnionBy(Read(stored), one => one.Key)
        .OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Value} {one.Key}"));

    private static IEnumerable<KeyValuePair<string, string>> Read(string stored) =>
        from line in stored.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let parts = line.Split(' ', 2)
        select KeyValuePair.Create(parts[^1], parts[0]);
}
