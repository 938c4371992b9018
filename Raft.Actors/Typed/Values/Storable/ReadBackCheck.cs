using System.Collections;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Compares the JSON of an immutable state with that state, without building a second one. The reader is the one that
/// restores a snapshot. It only hands each large collection to this class, which reads, compares and drops one item
/// after the other. In the object around it, the collection is then read as null.
/// </summary>
internal sealed class ReadBackCheck
{
    private List<object> _compared = [];        // the large collections of the present item

    /// <summary>The first difference as a sentence, or null.</summary>
    public string? Difference { get; private set; }

    /// <summary>Reads the next value, which was written from a given one.</summary>
    public void Compare(JsonStream json, Type type, object? written)
    {
        var outer = _compared;
        _compared = [];
        var read = json.Read(type, written);
        try
        {
            Difference ??= ValueComparer.OfImmutable(written, read, _compared);
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            Difference = $"{TypeNames.Show(type)} cannot be compared with its copy: {broken.Message}";
        }

        _compared = outer;
    }

    /// <summary>Reads a collection of <see cref="StorableTypes"/> that is too large for the reader's buffer.</summary>
    public void CompareItems(JsonStream json, Type type, object written)
    {
        var types = type.GenericTypeArguments;
        var isMap = types.Length == 2;
        var items = Items(isMap ? type.GetProperty("Values")!.GetValue(written)! : written);
        var keys = isMap ? Items(type.GetProperty("Keys")!.GetValue(written)!) : null;
        foreach (var _ in json.OpenCollection().Items)
        {
            if (!items.MoveNext())
                throw new JsonException($"a {TypeNames.Show(type)} has too many items");
            if (keys?.MoveNext() == true)
            {
                json.Expect('[');
                Compare(json, types[0], keys.Current);
                json.Expect(',');
            }

            Compare(json, types[^1], items.Current);
            if (isMap)
                json.Expect(']');
        }

        if (items.MoveNext())
            throw new JsonException($"a {TypeNames.Show(type)} has too few items");
        _compared.Add(written);

        static IEnumerator Items(object all) => ((IEnumerable)all).GetEnumerator();
    }
}
