namespace Raft.Actors.Machines;

/// <summary>Gives a declared index the names of the stored JSON, and knows which shapes can be sorted.</summary>
internal static class StoredIndexes
{
    public const string KeyRule = $"{KeyOrder.Rule}, without a JsonConverter or [Flags]";

    /// <exception cref="InvalidOperationException">The JSON of one of its properties has no order.</exception>
    public static TableIndex StoredForm(Shape table, DeclaredIndex index) => new(
        table.Name, [.. index.Paths.Select((_, at) => ColumnOf(table, index, at))], index.IsUnique, Kind: index.Kind,
        Parent: index.Reference?.Table);

    public static bool IsKey(Shape shape) =>
        KeyOrder.Exists(shape.Source!) && KeyBytes.Supports(shape) && !shape.Flatten().Any(HasAliases);

    // Which of two names of one number gets written can change with the next member.
    public static bool HasAliases(Shape shape) =>
        shape.Kind == ShapeKind.Enum && Enum.GetNames(shape.Source!).Length != shape.Parts.Length;

    private static string ColumnOf(Shape table, DeclaredIndex index, int column)
    {
        var path = Array.ConvertAll(index.Paths[column], member => member.Declared.Name);
        var (names, isOfKey) = (new List<string>(), index.Kind.HasFlag(IndexKind.OfKey));
        List<Shape> found = isOfKey ? [table.Parts[0]] : [.. TableCatalog.VariantsOf(table)];
        foreach (var name in path)
        {
            found = [.. found.SelectMany(record => record.Parts).Where(part => part.CodeName == name).Take(1)];
            names.AddRange(found.Select(part => part.Name));
        }

        if (column == 0 && index.Kind.HasFlag(IndexKind.Items))
            found = [.. found.SelectMany(collection => collection.Parts)];
        var hasDot = names.Exists(name => name.Contains('.', StringComparison.Ordinal));
        var problem = found is not [var value] || !IsKey(value) ? KeyRule
            : hasDot && index.Kind.HasFlag(IndexKind.Nested) ? "Beside a nested property, no stored name can have a dot"
            : null;
        return problem is null ? string.Join('.', names) : throw new InvalidOperationException(
            $"{table.Parts[isOfKey ? 0 : 1].Source!.Name}.{string.Join('.', path)} cannot have an index. {problem}");
    }
}
