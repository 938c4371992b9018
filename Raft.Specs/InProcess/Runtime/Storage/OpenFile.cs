using System.Text;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Reads or damages a file that a running node has open.</summary>
internal static class OpenFile
{
    /// <summary>Its bytes. On Windows <c>File.ReadAllBytes</c> fails while the file is open for writing.</summary>
    public static byte[] Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>Changes one bit of a text. Returns false if the file does not have the text.</summary>
    /// <param name="path">The file.</param>
    /// <param name="text">The text.</param>
    /// <param name="from">The offset at which the search begins.</param>
    public static bool TryFlip(string path, string text, int from = 0)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        if (bytes.AsSpan(from).IndexOf(Encoding.UTF8.GetBytes(text)) is not (>= 0 and var at))
            return false;
        file.Position = from + at + 1;
        file.WriteByte((byte)(bytes[from + at + 1] ^ 1));
        return true;
    }
}
