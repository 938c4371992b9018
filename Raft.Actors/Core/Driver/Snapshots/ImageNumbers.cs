namespace Raft.Actors.Driver;

/// <summary>The numbers of the images on the disk. A number is free again when its image is deleted.</summary>
internal sealed class ImageNumbers(INodeThread thread, IImageStore images)
{
    private readonly HashSet<long> _used = [];

    /// <summary>The numbers that are in use.</summary>
    public IReadOnlyCollection<long> Used => _used;

    /// <summary>Records images that the disk had at the start.</summary>
    public void Found(params ReadOnlySpan<long> numbers)
    {
        foreach (var number in numbers)
            _used.Add(number);
    }

    /// <summary>Returns the lowest number that no image on the disk has.</summary>
    public long Next()
    {
        var number = images.FirstNumber;
        while (!_used.Add(number))
            number++;
        return number;
    }

    /// <summary>Frees the number of an image that is not on the disk, because it is small.</summary>
    public void Free(long number) => _used.Remove(number);

    /// <summary>Deletes an image. 0 is none.</summary>
    public void Delete(long number)
    {
        if (number != 0)
            thread.Background(() => images.Delete(number), _ =>
            {
                Free(number);
                return null;
            });
    }
}
