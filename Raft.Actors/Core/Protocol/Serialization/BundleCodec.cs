namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of a <see cref="Bundle"/>.</summary>
internal static class BundleCodec
{
    public static Format Format { get; } = Format.Message<Bundle>("BU", Write, Read);

    private static void Write(WireWriter to, Bundle bundle)
    {
        foreach (var item in bundle.Items)
        {
            var start = to.Open(1);
            to.Text(1, item.Group);
            to.Text(2, item.Caller);
            to.Text(3, item.Manifest);
            to.Bytes(4, item.Message);
            to.Close(start);
        }
    }

    private static Bundle Read(WireReader from)
    {
        List<BundleItem> items = [];
        while (from.Next())
        {
            if (from.Field == 1)
                items.Add(ReadItem(from.Message()));
            else
                from.Skip();
        }

        return new Bundle(items);
    }

    private static BundleItem ReadItem(WireReader from)
    {
        string group = "", caller = "", manifest = "";
        var message = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: group = from.Text(); break;
                case 2: caller = from.Text(); break;
                case 3: manifest = from.Text(); break;
                case 4: message = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new BundleItem(group, caller, manifest, message);
    }
}
