using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>Checks that the reply in a receipt still means what it meant.</summary>
/// <param name="tables">The transaction.</param>
/// <param name="revision">The catalog's revision when the reply was stored.</param>
/// <param name="seenUpTo">Each property of a later revision had its default in the rows behind the reply.</param>
internal sealed class StoredReply(TableTransaction tables, long revision, long seenUpTo)
{
    private CatalogBinding Binding => tables.Binding;

    private HashSet<string> Edited => field ??= [.. EditedIn(Binding.Catalog.Root, Binding.Schema.Root)];

    private HashSet<string> Added => field ??=
        [.. Binding.Catalog.Root.Flatten().Where(part => part.Since > revision).Select(part => part.Name)];

    /// <summary>Stores the shape of a reply once, and returns the hash that its receipts have.</summary>
    public static long Register(TableTransaction tables, RequestShapes shapes)
    {
        var hash = RequestShapes.ReplyHashIn(shapes.Hash);
        if (!tables.Before.ReplyShapes.Contains(hash))
            tables.Rows.Put(MetaRows.Key(MetaKind.ReplyShape, hash).With(shapes.Reply.WriteTo(new()).Written));
        return hash;
    }

    public Shape ShapeOf(long hash)
    {
        var from = new CompactReader(tables.Rows.Find(MetaRows.Key(MetaKind.ReplyShape, hash))?.Value ?? default);
        return Shape.Read(ref from);
    }

    /// <summary>Why a caller would misread a reply of a shape, or null.</summary>
    public string? Misfit(Shape caller, Shape stored)
    {
        var properties =
            from table in Binding.Catalog.Tables
            let shape = Binding.Catalog.Root.Find(table.Name)!
            from part in shape.Flatten()
            select (part, part.Since > Math.Max(seenUpTo, shape.Since));
        return ReplyFit.Misfit(caller, stored, new(properties)) ?? ReplyFit.Pairs(caller, stored, "")
            .Where(two => two is { One: not null, Other: not null } && IsReused(two.One.Name))
            .Select(two => $"its {two.One!.Name} has been dropped since").FirstOrDefault();
    }

    /// <summary>
    /// The same where the receipt or the caller is from version 0.8.0, and has no shape. Replies often contain rows, so
    /// a property counts as changed if any stored one of its name is.
    /// </summary>
    public string? Misreading(TypedBytes bytes, ReadOnlyMemory<byte> reply, Type type) =>
        bytes.ReadUnlessRenamed(reply, type) switch
        {
            { IsNull: true } => null,
            { Value: { } read } => Misreading(
                StoredJson.Parse(TypedBytes.JsonIn(reply)),
                StoredJson.Parse(TypedBytes.JsonIn(bytes.WriteJson(read, type, Purpose.Answer)))),
            var unread => unread.Problem,
        };

    /// <param name="stored">The first reply.</param>
    /// <param name="seen">The same, after this release has read and written it.</param>
    private string? Misreading(JsonElement stored, JsonElement seen)
    {
        if (stored.ValueKind == JsonValueKind.Array && seen.ValueKind == JsonValueKind.Array)
            return First(stored.EnumerateArray().Zip(seen.EnumerateArray(), Misreading));
        if (stored.ValueKind != JsonValueKind.Object || seen.ValueKind != JsonValueKind.Object)
            return null;
        return First(seen.EnumerateObject().Select(own => stored.TryGetProperty(own.Name, out var first) switch
        {
            true => Misreading(first, own.Value),
            false when Edited.Contains(own.Name) => $"it lacks {own.Name}, whose default has been edited",
            false => null,
        }));
    }

    private static string? First(IEnumerable<string?> problems) => problems.FirstOrDefault(one => one is not null);

    private static IEnumerable<string> EditedIn(Shape? stored, Shape own) => stored?.HasTypeOf(own) != true ? []
        : own.Parts.SelectMany((part, at) => EditedIn(
                own.Kind == ShapeKind.Collection ? stored.Parts[at] : stored.Find(part.Name, part.IsChoice), part))
            .Concat(stored.Default == own.Default ? [] : [own.Name]);

    private bool IsReused(string name) => revision < Binding.Catalog.ActivatedAt && Added.Contains(name)
        && Binding.Catalog.Steps.Any(
            step => step.Kind == StepKind.Drop && step.Path.EndsWith($".{name}", StringComparison.Ordinal));
}
