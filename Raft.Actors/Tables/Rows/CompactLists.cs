using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>Lists in the bytes of a <see cref="CompactWriter"/>.</summary>
internal static class CompactLists
{
    public delegate T ItemReader<out T>(ref CompactReader from);

    public static ImmutableArray<T> List<T>(this ref CompactReader from, ItemReader<T> read)
    {
        var items = ImmutableArray.CreateBuilder<T>();
        for (var left = from.Number(); left > 0 && !from.Broken; left--)
            items.Add(read(ref from));
        return items.ToImmutable();
    }

    public static CompactWriter List<T>(this CompactWriter to, ImmutableArray<T> items, Action<CompactWriter, T> write)
    {
        to.Number(items.Length);
        foreach (var item in items)
            write(to, item);
        return to;
    }

    public static ImmutableArray<string> Texts(this ref CompactReader from) => from.List((ref rest) => rest.Text());

    public static CompactWriter Texts(this CompactWriter to, ImmutableArray<string> texts) =>
        to.List(texts, (rest, text) => rest.Text(text));
}
