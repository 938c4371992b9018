using System.Buffers;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>A buffer for a short time. Its array can be longer, and has any content at first.</summary>
internal readonly struct RentedBytes(int length) : IDisposable
{
    // The pool would keep the buffers of a large snapshot record in memory.
    private const int LargestPooled = 4 << 20;

    public byte[] Array { get; } = Rent(length);

    public Span<byte> Span => Array.AsSpan(0, length);

    public static byte[] Rent(int length) => length <= LargestPooled
        ? ArrayPool<byte>.Shared.Rent(length)
        : GC.AllocateUninitializedArray<byte>(length);

    public static void Return(byte[] array)
    {
        if (array.Length <= LargestPooled)
            ArrayPool<byte>.Shared.Return(array);
    }

    public void Dispose() => Return(Array);
}
