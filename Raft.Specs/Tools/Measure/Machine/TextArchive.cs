using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>The machine of <see cref="MachineMemoryRun"/>: texts in a map with an index.</summary>
internal class TextArchive : RaftMachine<RaftMap<long, TextArchive.Item>>
{
    /// <summary>An item without its characters: the record, the string, and its part of two trees.</summary>
    private const int OverheadBytes = 130;

    private readonly int _itemBytes;

    public TextArchive(int itemBytes) : base([])
    {
        _itemBytes = itemBytes;
        var length = (itemBytes - OverheadBytes) / 2;
        Command((Write write) =>
        {
            for (var key = write.First; key < write.First + write.Count; key++)
                State = State.SetItem(key, new Item(key % 1000, new(write.Letters[0], length)));
        });
        Query((CountOf query) => State.Values.Count(item => item.Text[0] == query.Letter), inBackground: true);
    }

    protected override long? EstimatedBytes => (long)State.Count * _itemBytes;

    internal sealed record Item([RaftIndex] long Owner, string Text);

    /// <summary>Fills some items with the first letter. The other letters only fill the log.</summary>
    [RaftType("write")]
    internal sealed record Write(long First, int Count, string Letters) : IRaftCommand;

    [RaftType("count-of")]
    internal sealed record CountOf(char Letter) : IRaftQuery<int>;

    /// <summary>The worst successor for the memory: its state shares no object with the old one.</summary>
    internal sealed class InCapitals : TextArchive
    {
        public InCapitals(int itemBytes) : base(itemBytes) =>
            Succeeds(2, new TextArchive(itemBytes), old => new(old.Select(Convert)));

        private static KeyValuePair<long, Item> Convert(KeyValuePair<long, Item> old) =>
            new(old.Key, old.Value with { Text = old.Value.Text.ToUpperInvariant() });
    }
}
