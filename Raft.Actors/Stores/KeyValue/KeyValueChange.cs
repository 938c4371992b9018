using System.Text;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>A write or a delete of a key. It refers to the state machine's own items, without copying them.</summary>
public readonly struct KeyValueChange
{
    private readonly ItemChange _change;

    /// <param name="key">The key.</param>
    /// <param name="value">The new value, or null if the key was deleted.</param>
    /// <param name="index">The position of the change in the log.</param>
    /// <param name="term">The term of the entry.</param>
    public KeyValueChange(string key, ReadOnlyMemory<byte>? value, long index, long term)
    {
        var item = StoredItem.Copy(Encoding.UTF8.GetBytes(key), value.GetValueOrDefault().Span, index, term);
        var at = new Moment(index, term, 0);
        _change = value is null ? new ItemChange(item, null, at) : new ItemChange(null, item, at);
    }

    internal KeyValueChange(ItemChange change) => _change = change;

    /// <summary>The position of the change in the log.</summary>
    public long Index => _change.At.Index;

    /// <summary>The term of the entry.</summary>
    public long Term => _change.At.Term;

    /// <summary>The key.</summary>
    public string Key => Encoding.UTF8.GetString(_change.Either.Key);

    /// <summary>The new value, or null if the key was deleted.</summary>
    public ReadOnlyMemory<byte>? Value => _change.After?.Value;

    /// <summary>The value before the change, or null if the key did not exist.</summary>
    public ReadOnlyMemory<byte>? Previous => _change.Before?.Value;

    /// <summary>The memory that the change keeps in use, in bytes.</summary>
    public int SizeBytes => _change.SizeBytes;
}
