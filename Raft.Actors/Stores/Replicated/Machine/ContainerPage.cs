namespace Raft.Actors.Replicated;

/// <summary>
/// Creates the pages of a container. <c>Numbers</c> has the position of the container's last write and its length, and
/// <c>Blobs</c> has the keys and values. If one of the two changes between two pages, the reader starts again: the
/// length changes without a write if an entry expires.
/// </summary>
internal static class ContainerPage
{
    public static ContainerFrame Of(
        DictionaryContainer? dictionary, ContainerOp what, long from, long limit, long clockMs)
    {
        if (dictionary is null)
            return ContainerFrame.Done(0, 0);
        var page = new Page(limit);
        foreach (var item in dictionary.From(from, clockMs))
        {
            var fits = what switch
            {
                ContainerOp.PageOfKeys => page.Take(item.Key),
                ContainerOp.PageOfValues => page.Take(item.Value),
                _ => page.Take(item.Key, item.Value),
            };
            if (!fits)
                break;
        }

        return ContainerFrame.Done([dictionary.WrittenAt, dictionary.Length(clockMs)], page.Blobs);
    }

    public static ContainerFrame Of(ListContainer? list, long from, long limit)
    {
        if (list is null)
            return ContainerFrame.Done(0, 0);
        var page = new Page(limit);
        for (var at = from; at < list.Items.Count && page.Take(list.Items[(int)at]); at++)
        {
            // The page takes it, or is full.
        }

        return ContainerFrame.Done([list.WrittenAt, list.Items.Count], page.Blobs);
    }

    private sealed class Page(long limit)
    {
        private readonly long _limit = Math.Clamp(limit, 1, ContainerLimits.MaxPageItems);
        private long _items;
        private long _bytes;

        public List<ReadOnlyMemory<byte>> Blobs { get; } = [];

        public bool Take(params ReadOnlySpan<ReadOnlyMemory<byte>> parts)
        {
            foreach (var part in parts)
                _bytes += part.Length;
            if (_items > 0 && (_items >= _limit || _bytes > ContainerLimits.MaxPageBytes))
                return false;
            _items++;
            Blobs.AddRange(parts);
            return true;
        }
    }
}
