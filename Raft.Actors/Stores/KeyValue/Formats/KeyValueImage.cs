using System.Collections;
using System.ComponentModel;
using System.Text;
using System.Text.Unicode;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>
/// A snapshot of all items of a <see cref="KeyValueMachine"/>, in key order. Its bytes are a format version, the number
/// of items, the items and, from version 2, the history. Equal states have equal bytes on all nodes.
/// <para>
/// Dispose of it promptly. The image of a large store reads from the store's file, which grows with each snapshot while
/// the image is open.
/// </para>
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KeyValueImage : IMachineView, IReadOnlyCollection<KeyValueItem>
{
    private readonly StoreCapture _store;

    internal KeyValueImage(StoreCapture store) => _store = store;

    /// <summary>
    /// The position of the last change, or of the snapshot from which the state machine was restored.
    /// </summary>
    public long Index => _store.Index;

    /// <inheritdoc/>
    public int Count => (int)Math.Min(int.MaxValue, _store.Count);

    /// <inheritdoc/>
    public IEnumerator<KeyValueItem> GetEnumerator() =>
        _store.Listed.Where(item => _store.History is null || Utf8.IsValid(item.Key)).Select(KeyValueItem.Of)
            .GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <inheritdoc/>
    public void WriteTo(Stream target) => Write(target, _store.Count, _store.Listed, _store.Index, _store.History);

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    /// <summary>Writes an image. The parameters are those of a <see cref="StoreCapture"/>.</summary>
    internal static void Write(
        Stream target, long count, IEnumerable<StoredItem> listed, long index, StoreHistory? history)
    {
        using var writer = new BinaryWriter(target, Encoding.UTF8, leaveOpen: true);
        writer.Write(history is null ? KeyValueImageReader.WithoutHistory : KeyValueImageReader.WithHistory);
        writer.Write7BitEncodedInt64(count);
        foreach (var item in listed)
        {
            if (history is null)
                item.WriteTo(target);
            else
                item.WriteTo(writer);
        }

        if (history is not null)
            Write(writer, index, history);
    }

    /// <summary>Reads an image, or the changes of a store.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid.</exception>
    internal static T Read<T>(Stream source, Func<ItemReader, T> read)
    {
        try
        {
            using var reader = new BinaryReader(source, Encoding.UTF8, leaveOpen: true);
            return read(new ItemReader(reader));
        }
        catch (Exception broken) when (broken is EndOfStreamException or FormatException or ArgumentException)
        {
            throw new InvalidDataException("The key-value image is incomplete or damaged.", broken);
        }
    }

    private static void Write(BinaryWriter writer, long index, StoreHistory history)
    {
        writer.Write7BitEncodedInt64(index);
        writer.Write7BitEncodedInt64(history.Compacted);
        history.Leases.WriteTo(writer);
        writer.Write7BitEncodedInt64(history.Count);
        foreach (var change in history.Changes)
        {
            writer.WriteNumbers(change.At.Index, change.At.Term, change.At.ClockMs);
            writer.Write(change.Before is null ? KeyValueImageReader.Created : KeyValueImageReader.Replaced);
            if (change.Before is { } before)
            {
                before.WriteTo(writer);
                continue;
            }

            writer.Write7BitEncodedInt(change.Either.Key.Length);
            writer.Write(change.Either.Key);
        }

        if (history.Marks is null)
            return;
        writer.Write(KeyValueImageReader.Marked);
        history.Marks.WriteTo(writer);
    }
}
