namespace Raft.Actors.Machines;

/// <summary>What the <see cref="RaftOnceAttribute"/> of a command says about the ids of other commands.</summary>
/// <param name="Command">The command's name in the root.</param>
/// <param name="Property">The stored name of its key.</param>
/// <param name="Continues">
/// The same name for the command that it replaces; empty for none; null if it does not say.
/// </param>
internal sealed record OnceIds(string Command, string Property, string? Continues)
{
    private const char Arrow = '>';

    public string Path => $"{Command}.{Property}";

    /// <summary>Finds them among the paths of the keys, where version 0.8.0 passes over them.</summary>
    public static IEnumerable<OnceIds> ReadAll(IEnumerable<string> lines) =>
        from line in lines
        let parts = line.Split(Arrow, 4)
        where parts is ["", _, _, _]
        select new OnceIds(parts[1], parts[3], parts[2] == "?" ? null : parts[2]);

    /// <summary>
    /// The commands that continue what they cannot, or that look like the next version of a stored one.
    /// </summary>
    public static IEnumerable<CatalogDifference> Conflicts(Shape stored, TableSchema schema)
    {
        foreach (var own in schema.Ids)
        {
            if (own.Continues is [_, ..] && stored.Find(own.Continues) is { } old && !own.IsKeyOf(old, schema))
                yield return new CatalogDifference.OtherIds(own);
            if (own.Alike(stored, schema).FirstOrDefault(name => StemOf(name) == StemOf(own.Command)) is { } earlier)
                yield return new CatalogDifference.MayContinue(own, earlier);
        }
    }

    public string Write() => $"{Arrow}{Command}{Arrow}{Continues ?? "?"}{Arrow}{Property}";

    /// <summary>The stored commands that this one could continue, if it is new and does not say.</summary>
    public IEnumerable<string> Alike(Shape stored, TableSchema schema) =>
        from other in Continues is null && stored.Find(Command) is null ? stored.Parts : []
        where TableSchema.GroupOf(other) == TableSchema.NameOf(MessageKind.Command, "") && IsKeyOf(other, schema)
            && (schema.Root.Find(other.Name) is null
                || schema.Ids.Any(one => (one.Command, one.Property) == (other.Name, Property)))
        select other.Name;

    private static string StemOf(string name) => name.TrimEnd("0123456789".ToCharArray()) is var stem && stem != name
        ? (stem is [.., '-' or '_' or '.', 'v'] or [.., 'V'] ? stem[..^1] : stem).TrimEnd('-', '_', '.')
        : name;

    private bool IsKeyOf(Shape other, TableSchema schema) => other.Find(Property) is { } key
        && TableCatalog.LayoutOf(key) == TableCatalog.LayoutOf(schema.Root.Find(Command)?.Find(Property));
}
