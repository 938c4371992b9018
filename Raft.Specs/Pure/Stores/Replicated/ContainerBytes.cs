using System.Text;
using Raft.Actors.Replicated;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>Texts and images of containers as bytes.</summary>
internal static class ContainerBytes
{
    public static ReadOnlyMemory<byte> Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    public static byte[] ImageOf(ContainerMachine machine)
    {
        using var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        return image.ToArray();
    }
}
